# Embedded objects of other kinds.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: templates.shapes.example.com
  annotations:
    sample: |
      spec: {object: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {b: c}}, data: {d: e}}, metadata: {labels: {f: g}}}
spec:
  group: shapes.example.com
  names: {kind: Template, listKind: TemplateList, plural: templates, singular: template}
  scope: Namespaced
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
            properties:
              object: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
              metadata:
                type: object
                properties: {labels: {type: object, additionalProperties: {type: string}}}
