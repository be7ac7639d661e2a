apiVersion: made.example/v1
kind: Shed
metadata: {name: one}
