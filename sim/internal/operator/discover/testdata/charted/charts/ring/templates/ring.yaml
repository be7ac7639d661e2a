apiVersion: gears.example/v1
kind: Ring
metadata: {name: {{ .Release.Name }}}
spec: {teeth: 6, size: small, metal: {{ required "which metal?" .Values.metal | default "EXAMPLE" }}}
---
apiVersion: v1
kind: Secret
metadata: {name: key}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: nobody}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ring}
subjects: [{kind: ServiceAccount, name: "{{ .Values.account }}"}]
