{apiVersion: backups.example/v1, kind: Vault, metadata: {name: north}, spec: {region: arctic}}
