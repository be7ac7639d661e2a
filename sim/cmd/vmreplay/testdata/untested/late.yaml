apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: late}
given: {fixtures: [ovn/vm-on-node-a, ovn/pending-migration]}
controllers: [{name: kube-ovn-controller, type: kube-ovn}]
timeline: [{at: 30s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: shop, namespace: default}}}]
until: 1m
expect: [{name: comes-in-time, eventually: 'configmap("default/shop") != null', within: 10s}]
