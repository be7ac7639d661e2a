apiVersion: definer.example/v1
kind: Blueprint
metadata: {name: empty}
spec:
  defines: {kind: Void}
