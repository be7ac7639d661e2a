apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: house}
description: Two programs wait for each other, and each drops the error of one write. Either mistake leaves the plan unfinished.
given:
  objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: plan, namespace: default}}]
controllers: [{name: planner, tree: planner, program: operator}, {name: builder, tree: builder, program: operator}]
timeline:
  - at: 5s
    apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: order, namespace: default}}
until: 30s
expect:
  - {name: closed, eventually: 'configmap("default/plan").?data.?state.orValue("") == "closed"', within: 20s}
