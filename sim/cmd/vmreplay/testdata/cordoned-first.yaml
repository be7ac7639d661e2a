# The user cordons a node, and creates a pod half a minute later. The check relies on that order.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: cordoned-first}
given: {fakes: cluster}
controllers: [{name: kube-ovn-controller, type: kube-ovn}]
timeline:
  - {at: 5s, cordon: node-a}
  - {at: 35s, apply: {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}, spec: {containers: [{name: web, image: web}]}}}
until: 1m
expect: [{name: avoids-the-node, never: 'pod("default/web").spec.nodeName == "node-a"'}]
