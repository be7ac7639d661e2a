apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: stopped-during-the-restart
description: |
  A VM is switched off while it is being restarted after a node selector
  correction. Most variants leave the start request in place, so KubeVirt
  creates one more VMI, which the controller deletes. That must be the last.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: virtualization-controller, type: deckhouse}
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
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        terminationGracePeriodSeconds: 60
        nodeSelector: {zone: nowhere}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
  - name: stopped
    once: edited
    after: 500ms
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {runPolicy: AlwaysOff}}
until: 83s
expect:
  - name: stops
    eventually: vmi("default/vm") == null && pods().size() == 0
    within: 60s
    of: stopped
  - name: never-runs
    never: vmi("default/vm") != null && vmi("default/vm").?status.?phase.orValue("") == "Running"

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: does-not-spin
    rate: {process: virtualization-controller, verb: write, atMost: 40, per: 1s}

  - name: settles
    quiet: {process: virtualization-controller, from: 82s}
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
