apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: start-request-beside-a-failed-instance}
description: |
  The controller does not see the new KVVMI, and asks for a start. The KVVMI fails meanwhile,
  so KubeVirt leaves that request pending. The VM must be restarted all the same.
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
schedule:
  - point: 'virtualization-controller: deliver VirtualMachineInstance default/vm ADDED #2'
    delay: 6m40s
  - point: 'virt-handler: deliver Node node-b ADDED #1'
    delay: 6m40s
seed: 20261229
grace: 7m0s
until: 3m20s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited
