apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pod-selects-architecture}
description: >
  Every kubelet labels its node with kubernetes.io/arch, and reports observedGeneration and a container ID for its pods.
given:
  fakes: cluster
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: {name: picky, namespace: default}
      spec: {nodeSelector: {kubernetes.io/arch: amd64}, containers: [{name: web, image: web}]}
    - apiVersion: v1
      kind: Pod
      metadata: {name: plain, namespace: default}
      spec: {containers: [{name: web, image: web}]}
until: 1m
expect:
  - {name: runs, eventually: 'pod("default/picky").status.phase == "Running"', within: 30s}
  - {name: observed, eventually: 'pod("default/plain").status.observedGeneration == 1', within: 30s}
  - {name: container-id, eventually: 'pod("default/plain").status.containerStatuses[0].containerID != ""', within: 30s}
