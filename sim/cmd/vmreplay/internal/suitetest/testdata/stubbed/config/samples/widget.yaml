apiVersion: operator.example/v1
kind: Widget
metadata: {name: example}
spec: {size: 1}
