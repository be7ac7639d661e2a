---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.operator.example
spec:
  group: operator.example
  names:
    kind: Widget
    listKind: WidgetList
    plural: widgets
    singular: widget
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              color:
                enum:
                - grey
                - red
                - blue
                type: string
              labelSecretRef:
                properties:
                  key:
                    type: string
                  name:
                    type: string
                required:
                - name
                - key
                type: object
              schedule:
                type: string
              shop:
                type: string
              size:
                maximum: 5
                minimum: 1
                type: integer
            type: object
          status:
            properties:
              age:
                type: string
              error:
                type: string
              reported:
                type: string
              size:
                type: integer
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
