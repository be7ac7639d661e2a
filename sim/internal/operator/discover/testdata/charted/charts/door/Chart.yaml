apiVersion: v2
name: door
version: 1.0.0
