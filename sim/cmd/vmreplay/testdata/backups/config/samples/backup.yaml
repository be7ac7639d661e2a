apiVersion: backups.example/v1
kind: Backup
metadata: {name: nightly}
spec:
  sourceRef: {kind: Source, name: photos}
  nodeSelector:
    matchLabels: {disk: ssd}
    matchExpressions: [{key: disk, operator: DoesNotExist}]
