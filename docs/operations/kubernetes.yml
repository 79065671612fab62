# Three nodes of an application; kubernetes.md explains it. Replace "app" and the image by yours.
apiVersion: v1
kind: Service
metadata:
  name: app-peers # gives each pod a lasting name, such as app-0.app-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector:
    app: app
  ports:
    - name: peers
      port: 7400
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  serviceName: app-peers
  replicas: 3
  podManagementPolicy: Parallel # a missing pod does not keep the others from starting
  minReadySeconds: 45 # an update waits until DNS caches have a pod's new address
  selector:
    matchLabels:
      app: app
  template:
    metadata:
      labels:
        app: app
    spec:
      securityContext:
        fsGroup: 1000 # lets any user of the image write to the volume; remove this on OpenShift
      containers:
        - name: app
          image: registry.example.com/app:1.0.0
          env:
            - name: OMNIPAXOS_CLUSTERSIZE
              value: "3"
            - name: OMNIPAXOS_TRANSPORT_SHAREDSECRET
              valueFrom:
                secretKeyRef: {name: app-omnipaxos, key: shared-secret}
            - name: MANAGEMENT_HEALTH_OMNIPAXOSSYNC_ENABLED
              value: "true"
            - name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE # ready once the node votes and has caught up
              value: readinessState,omnipaxosSync
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: 8080}
            periodSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /var/lib/omnipaxos
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
