apiVersion: made.example/v1
kind: Barn
metadata: {name: one}
