# The objects that the production overlay adds.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: app
automountServiceAccountToken: false # nothing is asked of the API server
---
# The JVM's DNS cache, in seconds. These are security properties, which -D does not set.
apiVersion: v1
kind: ConfigMap
metadata:
  name: app-jvm
data:
  dns.security: |
    networkaddress.cache.ttl=5
    networkaddress.cache.negative.ttl=1
---
# For clients of the application: any pod that is ready.
apiVersion: v1
kind: Service
metadata:
  name: app
  labels:
    app: app
spec:
  selector:
    app: app
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  maxUnavailable: 1 # two of three are a quorum
  selector:
    matchLabels:
      app: app
---
# Admits only these pods to the peer port, and only "kubectl port-forward" to the management port, if the network plugin supports it.
# Admit Prometheus to the management port only with authorization rules or read-only access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels:
      app: app
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels:
              app: app
      ports:
        - port: peers
