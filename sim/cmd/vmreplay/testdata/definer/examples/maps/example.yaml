apiVersion: definer.example/v1
kind: Blueprint
metadata: {name: maps}
spec:
  defines: {kind: Shed}
  makes: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]
