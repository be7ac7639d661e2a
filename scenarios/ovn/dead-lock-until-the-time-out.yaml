apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: dead-lock-until-the-time-out
  labels: [slow]
description: |
  A live migration hangs until KubeVirt times it out after 15 minutes. The port was
  never set up, so the target pod gets no network and never becomes ready. Only the
  timeout ends it.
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

  - name: almost-over
    at: 900s
    mark: true
until: 1000s
expect:
  - name: succeeds
    eventually: vmim("default/migration").status.phase == "Succeeded"
    within: 60s
    of: migrate
  - name: still-scheduling
    variants: &stuck [none, scheduling-retry, target-pod-retry]
    eventually: vmim("default/migration").status.phase == "Scheduling" && pods().size() == 2
    within: 0s
    of: almost-over
  - name: fails-at-the-time-out
    variants: *stuck
    eventually: vmim("default/migration").status.phase == "Failed"
    within: 2s
    of: almost-over
  - name: machine-stays
    variants: *stuck
    never: vmi("default/vm").status.nodeName != "node-a"
verdicts:
  green: [both, wake]
  red:
    none: [succeeds]
    scheduling-retry: [succeeds]
    target-pod-retry: [succeeds]
