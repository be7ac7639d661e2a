# The scale subresource of a cluster-scoped kind.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: scaleds.shapes.example.com
  annotations:
    sample: |
      spec: {replicas: 2}
spec:
  group: shapes.example.com
  names: {kind: Scaled, listKind: ScaledList, plural: scaleds, singular: scaled, shortNames: [sc], categories: [all]}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources:
      status: {}
      scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              replicas: {type: integer, minimum: 0, default: 1}
          status:
            type: object
            properties:
              replicas: {type: integer}
              selector: {type: string}
              phase: {type: string, enum: [New, Ready]}
