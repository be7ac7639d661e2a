apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: secure-boot, labels: [fixes]}
description: A VM is switched to Secure Boot. Its KVVMI must have persistent EFI variables, without which a guest with many CPUs does not boot.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 10s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {bootloader: EFIWithSecureBoot, disruptions: {restartApprovalMode: Automatic}}}
until: 40s
expect:
  - {name: boots-securely, stays: 'vmi("default/vm").spec.domain.firmware.bootloader.efi.secureBoot'}
  - {name: variables-persist, stays: 'vmi("default/vm").spec.domain.firmware.bootloader.efi.persistent'}
