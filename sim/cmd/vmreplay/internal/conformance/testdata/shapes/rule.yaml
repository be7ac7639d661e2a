# CEL validation rules, including transition rules.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: rules.shapes.example.com
  annotations:
    sample: |
      spec: {low: 1, high: 2, class: a, size: 3, names: [ab, ac]}
spec:
  group: shapes.example.com
  names: {kind: Rule, listKind: RuleList, plural: rules, singular: rule}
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
            x-kubernetes-validations:
            - {rule: "self.low <= self.high", message: "low must not be above high", fieldPath: .low, reason: FieldValueInvalid}
            - {rule: "!has(oldSelf.class) || has(self.class)", message: a class stays}
            properties:
              low: {type: integer}
              high: {type: integer}
              class:
                type: string
                maxLength: 20
                x-kubernetes-validations:
                - {rule: "self == oldSelf", message: the class is immutable}
              size:
                type: integer
                x-kubernetes-validations:
                - {rule: "!oldSelf.hasValue() || self >= oldSelf.value()", optionalOldSelf: true, messageExpression: "self > 0 ? 'want more' : 'want any'"}
              names:
                type: array
                maxItems: 5
                items: {type: string, maxLength: 10}
                x-kubernetes-validations:
                - {rule: "self.all(n, n.startsWith('a'))"}
