apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: ignored}
given:
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {containers: [{name: a, image: a}], resourceClaims: [{name: gpu, resourceClaimName: missing}]}}
until: 1m
expect: [{name: runs, eventually: 'pod("default/a").status.phase == "Running"', within: 30s, lasting: true}]
