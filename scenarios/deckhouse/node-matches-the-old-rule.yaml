apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: node-matches-the-old-rule
description: |
  A node starts to match a VM's old node selector at the moment the selector
  is corrected. The pod is bound, so deleting it would kill a VM that is
  starting.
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
  - name: node-matches
    at: 60996ms
    patch: {kind: Node, name: node-b, merge: {metadata: {labels: {zone: nowhere}}}}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
until: 300s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 90s
    of: edited

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [none, restart-required, level, none-ee, restart-required-ee, level-ee]
  red:
    node-selector: [never-kills-a-bound-pod]
    vm-placement: [never-kills-a-bound-pod]
    placement: [never-kills-a-bound-pod]
    delete-kvvmi: [never-kills-a-bound-pod]
    node-selector-ee: [never-kills-a-bound-pod]
    vm-placement-ee: [never-kills-a-bound-pod]
    placement-ee: [never-kills-a-bound-pod]
    delete-kvvmi-ee: [never-kills-a-bound-pod]
