# Identical replicas in database mode; database.md explains it. Replace "app" and the image. The secret app-database has the keys
# SPRING_DATASOURCE_URL, SPRING_DATASOURCE_USERNAME and SPRING_DATASOURCE_PASSWORD.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  replicas: 2 # any number, also from an autoscaler
  strategy:
    rollingUpdate:
      maxSurge: 100%
      maxUnavailable: 0
  selector:
    matchLabels:
      app: app
  template:
    metadata:
      labels:
        app: app
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90 # the drain, and the rest of a graceful shutdown
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # remove this on OpenShift
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: registry.example.com/app:1.0.0
          ports:
            - name: http
              containerPort: 8080
          envFrom:
            - secretRef:
                name: app-database
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: OMNIPAXOS_MODE
              value: database
            - name: OMNIPAXOS_DATABASE_INITIALIZESCHEMA # remove this if your migrations create the tables
              value: always
            - name: OMNIPAXOS_ADVERTISEDURL # only for routing; put an IPv6 address in brackets
              value: http://$(POD_IP):8080
            - name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ADDADDITIONALPATHS # /livez and /readyz on port 8080
              value: "true"
          # No probe depends on the database or on which replica leads.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp # for the web server
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
