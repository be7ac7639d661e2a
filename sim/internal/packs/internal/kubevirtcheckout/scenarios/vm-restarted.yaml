apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-restarted}
description: A VM starts, is stopped, and starts again.
given:
  fakes: [scheduler, kubelet, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - name: created
    at: 0s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - {name: stopped, when: 'vmi("default/vm").status.phase == "Running"', after: 5s, patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {runStrategy: Halted}}}}
  - {name: started, when: 'vm("default/vm").status.printableStatus == "Stopped" && vm("default/vm").spec.runStrategy == "Halted"', after: 5s, patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {runStrategy: Always}}}}
until: 3m
expect:
  - name: stops
    title: A halted VM does not stop
    effect: the guest keeps running and holds its resources
    eventually: vmis().size() == 0
    of: stopped
    within: 1m
  - name: runs-again
    title: A VM does not run after it is started again
    effect: the VM stays down
    eventually: vm("default/vm").status.printableStatus == "Running"
    of: started
    within: 1m
    lasting: true
  - name: one-launcher
    title: A VM has two running launchers without a migration
    effect: two guests may write to the same disks
    never: pods().filter(p, p.status.phase == "Running").size() > 1
