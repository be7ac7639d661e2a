# Unknown fields are preserved where the schema says so, and pruned elsewhere.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: opens.shapes.example.com
  annotations:
    sample: |
      spec: {known: a, unknown: {b: [1]}, closed: {a: x, dropped: y}}
      any: [1, {a: b}]
      closed: {a: 1, dropped: 2}
spec:
  group: shapes.example.com
  names: {kind: Open, listKind: OpenList, plural: opens, singular: open}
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
            x-kubernetes-preserve-unknown-fields: true
            properties:
              known: {type: string}
              closed:
                type: object
                properties: {a: {type: string}}
          any: {x-kubernetes-preserve-unknown-fields: true}
          closed:
            type: object
            properties: {a: {type: integer}}
