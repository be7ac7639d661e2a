apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: restart-heals
  control: true
description: |
  Kube-OVN misses a live migration, and a restart ten seconds later repairs it. The new
  process handles every migration again, so an administrator who restarts it never
  learns what was wrong.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
informerDelays:
  - {process: kube-ovn-controller, kind: Pod, lag: 20ms}
timeline:
  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}

  - name: restart
    once: migrate
    after: 10s
    restart: kube-ovn-controller
until: 120s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 11s # the new process polls for the migration CRD after 10 s
    of: restart

  - name: succeeds
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
