# The volume that the Jobs of kubernetes-job.yaml share, and a pod through which kubectl cp reaches it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: vmreplay-search
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 5Gi}}
---
apiVersion: v1
kind: Pod
metadata:
  name: vmreplay-volume
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
  # Most drivers ignore fsGroup for a ReadWriteMany volume, which then belongs to root. Where pods may not run as
  # root, remove this container, and choose a storage class whose volumes the user 65532 can write.
  initContainers:
    - name: owner
      image: busybox:1.37
      command: [sh, -c, "chown 65532:65532 /search || true"] # an NFS server may refuse, and still let everyone write
      securityContext: {runAsUser: 0, allowPrivilegeEscalation: false, capabilities: {drop: [ALL], add: [CHOWN]}}
      volumeMounts: [{name: search, mountPath: /search}]
  containers:
    - name: files
      image: busybox:1.37
      command: [tail, -f, /dev/null]
      readinessProbe: {exec: {command: [touch, /search/.writable]}} # as the user of the Jobs
      securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: search, mountPath: /search}]
  volumes:
    - {name: search, persistentVolumeClaim: {claimName: vmreplay-search}}
