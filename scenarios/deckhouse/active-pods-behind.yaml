apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: active-pods-behind
description: |
  A VM's node selector is corrected before the controller's cached VMI lists the
  VM's pod. The controller updates KubeVirt's VirtualMachine but finds no pod to
  delete.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: virtualization-controller, type: deckhouse}
informerDelays:
  - process: virtualization-controller
    kind: VirtualMachineInstance
    hold: {from: instance-seen, until: 70s}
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
  - name: instance-seen # the cache sees its creation but no later update
    when: vmi("default/vm") != null
    after: 2500us
    mark: true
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

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [delete-kvvmi, level, delete-kvvmi-ee, level-ee]
  red:
    none: [starts]
    node-selector: [starts]
    vm-placement: [starts]
    placement: [starts]
    restart-required: [starts]
    none-ee: [starts]
    node-selector-ee: [starts]
    vm-placement-ee: [starts]
    placement-ee: [starts]
    restart-required-ee: [starts]
