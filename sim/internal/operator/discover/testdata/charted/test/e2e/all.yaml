apiVersion: gears.example/v1
kind: Gear
metadata: {name: tested}
spec: {teeth: 6, size: small, metal: IRON}
---
apiVersion: gears.example/v1
kind: Wheel
metadata: {name: tested}
spec: {teeth: 6, size: small, metal: IRON}
---
apiVersion: gears.example/v1
kind: Spring
metadata: {name: "{{ .Name }}"}
spec: {teeth: 6, size: small, metal: IRON}
