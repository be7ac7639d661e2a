# One kind with two served versions and one that is not served.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: versions.shapes.example.com
  annotations:
    sample: |
      spec: {size: 2, name: a}
spec:
  group: shapes.example.com
  names: {kind: Version, listKind: VersionList, plural: versions, singular: version}
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: false
    deprecated: true
    deprecationWarning: use v1
    schema: &schema
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              size: {type: integer, default: 1}
              name: {type: string}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
    subresources: &below {status: {}}
  - name: v1
    served: true
    storage: true
    schema: *schema
    subresources: *below
  - name: v1alpha1
    served: false
    storage: false
    schema: *schema
