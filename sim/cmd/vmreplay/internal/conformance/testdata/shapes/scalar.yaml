# Bounds, formats and enums of scalar values.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: scalars.shapes.example.com
  annotations:
    sample: |
      spec: {size: 4, share: 0.5, color: red, code: abc, active: true, since: "2024-01-01T00:00:00Z", address: 10.1.2.3, wait: 5s, data: MQ==}
spec:
  group: shapes.example.com
  names: {kind: Scalar, listKind: ScalarList, plural: scalars, singular: scalar}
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
            required: [size]
            properties:
              size: {type: integer, format: int32, minimum: 1, maximum: 9, multipleOf: 2}
              share: {type: number, minimum: 0, exclusiveMinimum: true, maximum: 1}
              color: {type: string, enum: [red, green, ""]}
              code: {type: string, pattern: "^[a-z]+$", minLength: 2, maxLength: 4}
              active: {type: boolean}
              since: {type: string, format: date-time}
              address: {type: string, format: ipv4}
              wait: {type: string, format: duration}
              data: {type: string, format: byte}
