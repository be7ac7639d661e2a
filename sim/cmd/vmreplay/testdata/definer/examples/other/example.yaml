apiVersion: definer.example/v1
kind: Blueprint
metadata: {name: other}
spec:
  defines: {kind: Barn}
  makes: [{apiVersion: a.b/v1, kind: C, metadata: {name: a}}]
