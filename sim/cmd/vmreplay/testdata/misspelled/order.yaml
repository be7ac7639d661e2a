apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: order}
given: {operator: Widget}
timeline: [{at: 30s, name: ordered, apply: {sample: Widget}}]
expect: [{name: gets-ready, eventually: 'configmap("default/ready") != null', of: ordered, within: 20s}]
