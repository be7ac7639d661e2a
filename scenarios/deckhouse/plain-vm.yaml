apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: plain-vm}
description: One VM is created, and starts. `explore --vary` generates its other histories and needs no check.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: virtualization-controller, type: deckhouse}
until: 2m
