apiVersion: v2
name: gears
version: 1.0.0
dependencies:
  - {name: door, version: 1.0.0, repository: "file://../door"}
  - {name: database, version: 1.0.0, repository: "https://charts.example"}
  - {name: metrics, version: 1.0.0, repository: "https://charts.example", condition: metrics.enabled}
