apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: recreate-under-always-on-unless-stopped
  labels: [review]
description: |
  The node selector of an unschedulable VM with run policy AlwaysOnUnlessStoppedManually
  is corrected. It must end up running. The variants recreate it differently: placement
  deletes the pod, delete-kvvmi deletes the VMI, and restart-required leaves it to
  Deckhouse's fork of KubeVirt.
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
        runPolicy: AlwaysOnUnlessStoppedManually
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
until: 300s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited
  - name: stays-stuck
    variants: [none, none-ee, restart-required, restart-required-ee]
    eventually: vmi("default/vm").status.phase == "Scheduling" && pods().exists(p, p.spec.nodeSelector.?zone.orValue("") == "nowhere")
    within: 60s
    of: edited
  - name: ends-stopped
    variants: [delete-kvvmi, delete-kvvmi-ee]
    eventually: dvm("default/vm").status.phase in ["Stopped", "Pending"] && vmi("default/vm") == null
    within: 60s
    of: edited

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [node-selector, vm-placement, placement, level, node-selector-ee, vm-placement-ee, placement-ee, level-ee]
  red:
    none: [starts]
    delete-kvvmi: [starts]
    restart-required: [starts]
    none-ee: [starts]
    delete-kvvmi-ee: [starts]
    restart-required-ee: [starts]
