apiVersion: made.example/v1
kind: Void
metadata: {name: one}
