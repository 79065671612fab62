# The changes that the production overlay makes to kubernetes.yml.
apiVersion: v1
kind: Service
metadata:
  name: app-peers
spec:
  ports:
    - name: http # the advertised URL; a service mesh routes only declared ports
      port: 8080
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  template:
    spec:
      serviceAccountName: app
      automountServiceAccountToken: false
      enableServiceLinks: false # no variables like APP_PEERS_PORT for each service
      terminationGracePeriodSeconds: 90 # three phases of the shutdown, and some
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: app
      topologySpreadConstraints: # use three zones: of two, one holds the quorum
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: app
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000 # remove this on OpenShift
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 8081
            - name: peers
              containerPort: 7400
          env:
            - name: OMNIPAXOS_TRANSPORT_SHAREDSECRETPREVIOUS # only while the secret is exchanged
              valueFrom:
                secretKeyRef:
                  name: app-omnipaxos
                  key: shared-secret-previous
                  optional: true
            - name: SPRING_LIFECYCLE_TIMEOUTPERSHUTDOWNPHASE
              value: 25s
            - name: MANAGEMENT_SERVER_PORT
              value: "8081"
            - name: MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE
              value: health,omnipaxos
            - name: MANAGEMENT_ENDPOINT_OMNIPAXOS_ACCESS # whoever reaches port 8081 may change who leads and who the members are
              value: unrestricted
            - name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ADDADDITIONALPATHS # /livez and /readyz on port 8080
              value: "true"
            - name: JAVA_TOOL_OPTIONS # avoid pauses, and leave 40 % of the memory for threads, buffers and code
              value: >-
                -XX:+UseG1GC -XX:InitialRAMPercentage=60 -XX:MaxRAMPercentage=60 -XX:+AlwaysPreTouch
                -XX:+PerfDisableSharedMem -XX:+ExitOnOutOfMemoryError
                -Djava.security.properties=/etc/app-jvm/dns.security
          # No probe depends on which node leads.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            failureThreshold: 150 # five minutes to load the snapshot and the log; increase this for large state
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 1Gi # equal to the request, to avoid eviction. A CPU limit would cause pauses
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: jvm
              mountPath: /etc/app-jvm
      volumes:
        - name: tmp
          emptyDir: {}
        - name: jvm
          configMap:
            name: app-jvm
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod] # no two pods share a volume. Use ReadWriteOnce without a CSI driver
        resources:
          requests:
            storage: 5Gi
