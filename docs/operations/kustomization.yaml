# The production overlay on kubernetes.yml. Apply it with: kubectl apply -k .
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes.yml
  - kubernetes-policies.yml
patches:
  - path: kubernetes-production.yml
