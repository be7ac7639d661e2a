# Quantities and ports that are integers or strings.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: portions.shapes.example.com
  annotations:
    sample: |
      spec: {port: http, limit: 100m, perName: {a: 1, b: 2Ki}}
spec:
  group: shapes.example.com
  names: {kind: Portion, listKind: PortionList, plural: portions, singular: portion}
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
              port: {x-kubernetes-int-or-string: true}
              limit:
                x-kubernetes-int-or-string: true
                anyOf: [{type: integer}, {type: string}]
                pattern: "^[0-9]+(m|Ki|Mi)?$"
              perName:
                type: object
                maxProperties: 2
                additionalProperties:
                  x-kubernetes-int-or-string: true
