apiVersion: apps/v1
kind: Deployment
metadata: {name: gears-webhook, namespace: {{ .Release.Namespace }}}
spec:
  selector: {matchLabels: {app: webhook}}
  template:
    metadata: {labels: {app: webhook}}
    spec: {containers: [{name: gears-webhook, image: registry.example/gears-webhook:v1, args: [--hooks]}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: check, annotations: {helm.sh/hook: post-install}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: check, image: check}]}}}
