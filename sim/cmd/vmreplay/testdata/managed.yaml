apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: managed}
given: {objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: given, namespace: default}, data: {a: b}}]}
timeline: [{at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: later, namespace: default}, data: {a: b}}}]
until: 5s
expect:
  - {name: given, always: 'configmap("default/given").metadata.managedFields.size() == 1'}
  - {name: later, eventually: 'configmap("default/later").metadata.managedFields.map(m, m.operation) == ["Update"]', within: 2s}
