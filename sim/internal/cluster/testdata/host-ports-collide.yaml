apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: host-ports-collide}
description: >
  Two pods with one host port do not share a node.
given:
  fakes: cluster
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: edge, namespace: default}
      spec:
        replicas: 2
        selector: {matchLabels: {app: edge}}
        template:
          metadata: {labels: {app: edge}}
          spec: {containers: [{name: edge, image: edge, ports: [{containerPort: 80, hostPort: 8080}]}]}
until: 1m
expect:
  - {name: apart, eventually: 'pods().size() == 2 && pods()[0].spec.nodeName != pods()[1].spec.nodeName', within: 30s}
