# Two versions that differ in their fields, defaults, validation, subresources and columns.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: schemas.shapes.example.com
  annotations:
    sample: |
      spec: {size: 2, owner: a}
spec:
  group: shapes.example.com
  names: {kind: Schema, listKind: SchemaList, plural: schemas, singular: schema}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [owner]
            x-kubernetes-validations: [{rule: "!has(self.size) || self.size <= 5", message: too large for v1}]
            properties:
              size: {type: integer}
              owner: {type: string}
              color: {type: string, default: blue}
              mode: {type: string}
              tier: {type: string, default: gold}
          status:
            type: object
            default: {phase: Pending, lastTransitionTime: "1970-01-01T00:00:00Z"}
            properties:
              phase: {type: string}
              lastTransitionTime: {type: string}
              size: {type: integer}
  - name: v1alpha1
    served: true
    storage: false
    subresources:
      scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}
    selectableFields: [{jsonPath: .spec.mode}]
    additionalPrinterColumns: [{name: Mode, type: string, jsonPath: .spec.mode}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: "!has(self.size) || self.size >= 2", message: too small for v1alpha1}]
            properties:
              size: {type: integer}
              owner: {type: string}
              color: {type: string}
              mode: {type: string, default: slow}
              legacy: {type: string}
          status:
            type: object
            properties:
              phase: {type: string}
              size: {type: integer}
