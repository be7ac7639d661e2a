apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {TEETH: "{{ .Values.teeth }}"}
---
apiVersion: v1
kind: Secret
metadata: {name: key}
stringData: {KEY: {{ randAlphaNum 8 | quote }}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gears}
spec:
  selector: {matchLabels: {app: gears}}
  template:
    metadata: {labels: {app: gears}}
    spec:
      containers:
        - name: gears-controller
          image: registry.example/gears-controller:v1
          command: [/sbin/tini, --, /controller]
          args: [--teeth=$(TEETH), --namespace=$(NAMESPACE), --kubernetes={{ .Capabilities.KubeVersion.Minor }}]
          envFrom: [{configMapRef: {name: settings}}]
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: KEY, valueFrom: {secretKeyRef: {name: key, key: KEY}}}
            - {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
