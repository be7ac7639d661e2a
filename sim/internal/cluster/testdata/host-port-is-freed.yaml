apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: host-port-is-freed}
description: >
  A pod whose host port is taken waits, and is scheduled as soon as the port is free.
given:
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: Node, metadata: {name: only}}
    - apiVersion: v1
      kind: Pod
      metadata: {name: first, namespace: default}
      spec: {nodeName: only, containers: &edge [{name: edge, image: edge, ports: [{containerPort: 80, hostPort: 8080}]}]}
    - {apiVersion: v1, kind: Pod, metadata: {name: second, namespace: default}, spec: {containers: *edge}}
timeline:
  - {name: freed, at: 30s, delete: {kind: Pod, name: default/first}}
expect:
  - {name: waits, sometimes: 'pod("default/second").status.conditions.exists(c, c.message.contains("free ports"))'}
  - {name: runs, eventually: 'pod("default/second").status.phase == "Running"', within: 10s, of: freed}
