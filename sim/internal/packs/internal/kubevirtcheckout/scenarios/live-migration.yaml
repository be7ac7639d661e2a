apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: live-migration}
description: A VM starts, and then migrates to the other node.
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
  - name: migrated
    when: vmi("default/vm").status.phase == "Running"
    after: 5s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}
until: 3m
expect:
  - name: ends
    title: A migration does not end
    effect: the VM cannot migrate again
    eventually: vmim("default/move").status.phase in ["Succeeded", "Failed"]
    of: migrated
    within: 1m
  # A migration may time out under faults, so a search checks only that it ends.
  - name: succeeds
    skipInSearch: true
    title: A migration does not succeed
    effect: the VM stays on its node
    eventually: vmim("default/move").status.phase == "Succeeded"
    of: migrated
    within: 1m
  - name: one-target
    title: A migration gets a second target pod
    effect: the extra pod holds the resources of a whole VM
    never: pods().size() > 2
  - name: keeps-running
    title: A VM stops during a migration
    effect: the guest loses its memory and its connections
    eventually: vmi("default/vm").status.phase == "Running"
    of: created
    within: 1m
    lasting: true
