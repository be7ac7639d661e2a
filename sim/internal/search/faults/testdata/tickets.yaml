apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: tickets}
description: A clerk issues at most one ticket.
given:
  objects:
    - apiVersion: v1
      kind: ConfigMap
      metadata: {name: desk, namespace: default}
      data: {a: old}
controllers:
  - {name: clerk, type: tree}
timeline:
  - {at: 1s, name: open, mark: true}
until: 20s
expect:
  - name: never-two
    never: configmaps().filter(c, c.metadata.name.startsWith("ticket-")).size() > 1
