{{- if .Values.installCRDs }}
{{- range list "Gear" "Wheel" "Spring" "Ring" }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: {{ lower . }}s.gears.example}
spec:
  group: gears.example
  scope: Namespaced
  names: {kind: {{ . }}, plural: {{ lower . }}s, singular: {{ lower . }}, listKind: {{ . }}List}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [teeth, size]
              properties:
                teeth: {type: integer, minimum: 6}
                size: {type: string, enum: ["", small, large]}
                color: {type: string, default: red}
                metal: {type: string, pattern: "^[A-Z]+$"}
                wood: {type: string}
              x-kubernetes-validations: [{rule: "has(self.metal) && !has(self.wood)"}]
{{- end }}
{{- end }}
