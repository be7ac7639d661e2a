# A minimal CRD.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bares.shapes.example.com
  annotations:
    sample: |
      spec: {a: {b: [1, x, {c: true}]}}
spec:
  group: shapes.example.com
  names: {kind: Bare, listKind: BareList, plural: bares, singular: bare}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {x-kubernetes-preserve-unknown-fields: true}
