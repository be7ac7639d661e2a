apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: start-request-trimmed
  control: true
description: |
  Deckhouse's fork of KubeVirt restarts an unscheduled VM and loses its
  own start request. It writes the request and deletes the VMI. Its
  stale cache still has the VMI, so the request looks fulfilled and is
  dropped.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: virtualization-controller, type: deckhouse}
informerDelays:
  - {process: virt-controller, kind: VirtualMachineInstance, lag: 200ms}
timeline:
  - name: created
    at: 1s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default, uid: vm-1}
      spec:
        runPolicy: AlwaysOn
        virtualMachineClassName: generic
        cpu: {cores: 64}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        terminationGracePeriodSeconds: 60
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {cpu: {cores: 2}}}
until: 300s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
