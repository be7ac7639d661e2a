apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-is-lost-briefly}
description: >
  A node that is lost for less than 50 s always looks ready, but the pods that are scheduled to it start only when it is back.
given: {fakes: cluster}
timeline:
  - {at: 10s, loseNode: node-a}
  - {at: 11s, apply: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}, spec: {containers: [{name: web, image: web}]}}}
  - {name: back, at: 50s, recoverNode: node-a}
expect:
  - {name: looks-ready, always: 'node("node-a").status.conditions[0].status == "True"'}
  - {name: waits, stays: 'pod("default/web").spec.nodeName == "node-a" && pod("default/web").status.phase == "Pending"', for: 39s}
  - {name: runs, eventually: 'pod("default/web").status.phase == "Running"', within: 3s, of: back}
