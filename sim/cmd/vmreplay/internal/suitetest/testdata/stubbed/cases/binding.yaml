apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: binding}
given:
  crds: [../config/crd]
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: widgets}}]
controllers: [{name: operator, type: tree}]
until: 10s
expect: [{name: backs-off, retriesBackOff: true, allowAbsent: true}]
