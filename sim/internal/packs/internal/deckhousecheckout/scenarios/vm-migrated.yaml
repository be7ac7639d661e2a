apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-migrated}
description: The user moves a running VM to another node with a VirtualMachineOperation.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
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
  - name: evicted
    at: 61s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachineOperation
      metadata: {name: move, namespace: default}
      spec: {type: Evict, virtualMachineName: vm}
until: 300s
expect:
  - name: moves
    title: An Evict operation does not move its VM
    effect: the VirtualMachineOperation has not completed with the VM on another node after a minute
    skipInSearch: true
    eventually: |
      object("VirtualMachineOperation", "default/move").status.phase == "Completed" &&
      pods().exists(p, p.status.phase == "Succeeded" && p.spec.nodeName != dvm("default/vm").status.nodeName)
    within: 60s
    of: evicted
  - name: operation-ends
    title: An Evict operation does not end
    effect: the VirtualMachineOperation reaches neither Completed nor Failed in time
    eventually: object("VirtualMachineOperation", "default/move").status.phase in ["Completed", "Failed"]
    within: 120s
    of: evicted
  - name: keeps-running
    title: A VM's phase or node is wrong after an Evict operation
    effect: the VM does not report the phase Running, or names another node than its VMI does
    eventually: dvm("default/vm").status.phase == "Running" && dvm("default/vm").status.nodeName == vmi("default/vm").status.nodeName
    lasting: true
    within: 120s
    of: evicted
  - name: settles
    title: The controller keeps writing after a VM has settled
    effect: the controller sends writes long after the user's last change
    quiet: {process: operator, from: 200s}
