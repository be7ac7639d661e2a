# Lists that are sets or maps, and atomic objects.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: collections.shapes.example.com
  annotations:
    sample: |
      spec: {tags: [a, b], ports: [{port: 80, name: a}, {port: 80, protocol: UDP}], order: [1, 1], whole: {a: b}}
spec:
  group: shapes.example.com
  names: {kind: Collection, listKind: CollectionList, plural: collections, singular: collection}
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
              tags: {type: array, maxItems: 3, x-kubernetes-list-type: set, items: {type: string}}
              ports:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [port, protocol]
                items:
                  type: object
                  required: [port]
                  properties:
                    port: {type: integer}
                    protocol: {type: string, default: TCP}
                    name: {type: string}
              order: {type: array, x-kubernetes-list-type: atomic, minItems: 1, items: {type: integer}}
              whole:
                type: object
                x-kubernetes-map-type: atomic
                additionalProperties: {type: string}
