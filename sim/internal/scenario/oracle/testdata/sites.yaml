apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: sites.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Site, plural: sites, singular: site}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {policy: {type: string, enum: [Leave, DeleteAll]}, limit: {type: integer, minimum: 0}, ttl: {type: integer, description: Set it to 0 to disable expiry.}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
