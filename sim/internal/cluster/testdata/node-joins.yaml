apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-joins}
description: >
  A new node gets its DaemonSet pod and the pod that waits for its label. It can replace a lost node of the same name.
given:
  fakes: cluster
  objects:
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: agent, namespace: default}
      spec:
        selector: {matchLabels: {app: agent}}
        template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent}]}}
    - {apiVersion: v1, kind: Pod, metadata: {name: picky, namespace: default}, spec: {nodeSelector: {disk: ssd}, containers: [{name: c, image: c}]}}
timeline:
  - {name: joined, at: 10s, joinNode: {name: node-d, labels: {disk: ssd}}}
  - {at: 20s, loseNode: node-d}
  - {at: 2m, delete: {kind: Node, name: node-d}}
  - {name: replaced, at: 4m, joinNode: node-d}
expect:
  - name: used
    eventually: pod("default/picky").status.hostIP == "10.1.0.4" && daemonset("default/agent").status.numberReady == 4
    within: 5s
    of: joined
  - name: used-again
    eventually: pod("default/picky") == null && daemonset("default/agent").status.numberReady == 4
    within: 5s
    of: replaced
