apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: edited-back
  control: true
description: |
  A VM's node selector is corrected, and made unsatisfiable again half a second
  later. The VM must not run anywhere, and its pod must have the current
  selector.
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
  - name: corrected
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
  - name: edited
    once: corrected
    after: 500ms
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: nowhere}}}
until: 300s
expect:
  - name: waits-with-the-old-rule
    eventually: 'vmi("default/vm").status.phase == "Scheduling" && pods().all(p, p.metadata.?deletionTimestamp.hasValue() || p.spec.nodeSelector.?zone.orValue("") == "nowhere")'
    within: 60s
    of: edited
  - name: never-runs
    never: vmi("default/vm") != null && vmi("default/vm").?status.?phase.orValue("") == "Running"

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
