apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: widgets}
spec:
  selector: {matchLabels: {app: manager}}
  template:
    metadata: {labels: {app: manager}}
    spec:
      volumes: [{name: certs, secret: {secretName: hooks}}]
      containers:
        - name: manager
          image: manager
          args: [-hooks=false, -cached-lists=false, -mistake=]
          volumeMounts: [{name: certs, mountPath: /certs}]
