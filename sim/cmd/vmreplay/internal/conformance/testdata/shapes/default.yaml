# Defaults at every depth, and nullable fields.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: defaults.shapes.example.com
  annotations:
    sample: |
      spec: {mode: fast, name: a, note: b, retry: {times: 5}, steps: [{weight: 2}, {}]}
spec:
  group: shapes.example.com
  names: {kind: Default, listKind: DefaultList, plural: defaults, singular: default}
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
            default: {mode: slow}
            properties:
              mode: {type: string, default: fast}
              name: {type: string, nullable: true, default: none}
              note: {type: string, nullable: true}
              retry:
                type: object
                default: {}
                properties:
                  times: {type: integer, default: 3}
              steps:
                type: array
                items:
                  type: object
                  properties:
                    weight: {type: integer, default: 1}
