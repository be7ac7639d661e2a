# The objects that a bare server starts with in addition to, or instead of, those of cluster.yaml.
apiVersion: v1
kind: ConfigMap
metadata: {name: extension-apiserver-authentication, namespace: kube-system}
data: {client-ca-file: $ca}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-apiserver-legacy-service-account-token-tracking, namespace: kube-system}
data: {since: "$date"}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: apiserver-simulated
  namespace: kube-system
  labels: {apiserver.kubernetes.io/identity: kube-apiserver, kubernetes.io/hostname: simulated}
spec: {holderIdentity: apiserver-simulated, leaseDurationSeconds: 3600}
---
apiVersion: v1
kind: Service
metadata: {name: kubernetes, namespace: default, labels: {component: apiserver, provider: kubernetes}}
spec: {clusterIP: "$address", ports: [{name: https, port: 443, protocol: TCP, targetPort: 6443}]}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: kubernetes}
spec: {cidrs: $ranges}
status:
  conditions: [{type: Ready, status: "True", reason: "", message: Kubernetes default Service CIDR is ready, lastTransitionTime: "2000-01-01T00:00:00Z"}]
