# Alternatives, of which one must match.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: choices.shapes.example.com
  annotations:
    sample: |
      spec: {url: "https://example.com/a", mode: remote, size: 2}
spec:
  group: shapes.example.com
  names: {kind: Choice, listKind: ChoiceList, plural: choices, singular: choice}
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
            minProperties: 1
            oneOf: [{required: [file]}, {required: [url]}]
            not: {required: [file, mode], properties: {mode: {enum: [remote]}}}
            properties:
              file: {type: string}
              url: {type: string, format: uri}
              mode: {type: string}
              size:
                type: integer
                anyOf: [{minimum: 10}, {maximum: 3}]
                allOf: [{minimum: 1}]
