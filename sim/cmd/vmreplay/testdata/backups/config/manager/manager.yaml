apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: backups}
spec:
  selector: {matchLabels: {app: manager}}
  template:
    metadata: {labels: {app: manager}}
    spec: {containers: [{name: manager, image: manager}]}
