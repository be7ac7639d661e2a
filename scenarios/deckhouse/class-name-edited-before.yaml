apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: class-name-edited-before
description: |
  A VM's class fits no node, and the VM is moved to another class before the scheduler
  has seen the pod. The controller receives the edit when KubeVirt already reports the
  VM unschedulable but the VM's own phase does not. A controller that relies on that
  phase leaves the pod in place.
given:
  fixtures: [deckhouse/cluster, deckhouse/class-nowhere]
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
        virtualMachineClassName: nowhere
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        terminationGracePeriodSeconds: 60
  - name: edited
    when: pods().size() == 1
    after: 1ms
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {virtualMachineClassName: generic}}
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
  green: [level, level-ee]
  red:
    none: [starts]
    node-selector: [starts]
    vm-placement: [starts]
    placement: [starts]
    delete-kvvmi: [starts]
    restart-required: [starts]
    none-ee: [starts]
    node-selector-ee: [starts]
    vm-placement-ee: [starts]
    placement-ee: [starts]
    delete-kvvmi-ee: [starts]
    restart-required-ee: [starts]
