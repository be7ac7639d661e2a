apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: restart-required-is-latched
  control: true
description: |
  A running VM gets a change that requires a restart, and the change is reverted. In
  KubeVirt v1.6.2 the RestartRequired condition remains and blocks all later placement
  changes from reaching the VMI.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
  settings:
    kubevirt.version: "v1.6.2"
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
        nodeSelector: {zone: a}
  - name: changed
    at: 61s
    patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {template: {spec: {terminationGracePeriodSeconds: 7}}}}}
  - name: taken-back
    at: 71s
    patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {template: {spec: {terminationGracePeriodSeconds: 60}}}}}
  - name: edited
    at: 81s
    patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {template: {spec: {nodeSelector: {zone: b}}}}}}
until: 300s
expect:
  - name: latched
    eventually: vm("default/vm").status.conditions.exists(c, c.type == "RestartRequired" && c.status == "True")
    within: 5s
    of: edited
  - name: instance-is-not-patched
    never: vmi("default/vm") != null && vmi("default/vm").?spec.?nodeSelector.?zone.orValue("") == "b"
  - name: pod-stays
    never: 'pods().exists(p, p.metadata.?deletionTimestamp.hasValue())'
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
