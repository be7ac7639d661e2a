#!/usr/bin/env bash
# Generates the KubeVirt CRDs in fixtures/kubevirt/crds from KubeVirt's Go types, with the
# controller-gen pinned in hack/tools/crdgen and the kubevirt.io/api pinned in the main go.mod. The
# types have no markers for what virt-operator adds when it installs the CRDs, so this script adds
# it: short names, categories, printer columns, and the status subresource of virtual machines and
# migrations. Virtual machine instances have no status subresource.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
(cd "$root/hack/tools/crdgen" && GOFLAGS=-mod=readonly GOWORK=off go build -trimpath -o "$work/controller-gen" sigs.k8s.io/controller-tools/cmd/controller-gen)
cd "$root"
# allowDangerousTypes is needed for a float in KubeVirt's configuration.
"$work/controller-gen" crd:allowDangerousTypes=true,maxDescLen=0 paths=kubevirt.io/api/core/v1 output:crd:dir="$work/crd"

target=fixtures/kubevirt/crds
mkdir -p "$target"
# install_crd PLURAL SHORT-NAMES STATUS COLUMN...
install_crd() {
  local plural=$1 short=$2 more=$3
  shift 3
  more+='\n    additionalPrinterColumns:'$(printf '\\n    - {%s}' "$@")
  sed -e "s/^    plural: $plural\$/&\n    shortNames: [$short]\n    categories: [all]/" \
    -e "s/^    storage: true\$/&$more/" \
    "$work/crd/kubevirt.io_$plural.yaml" >"$target/kubevirt.io_$plural.yaml"
}
condition() { echo "name: $1, type: string, jsonPath: '.status.conditions[?(@.type==\"$2\")].status'"; }
status='\n    subresources:\n      status: {}'
age='name: Age, type: date, jsonPath: .metadata.creationTimestamp'
phase='name: Phase, type: string, jsonPath: .status.phase'
install_crd virtualmachines 'vm, vms' "$status" "$age" \
  'name: Status, type: string, jsonPath: .status.printableStatus' "$(condition Ready Ready)"
install_crd virtualmachineinstances 'vmi, vmis' '' "$age" "$phase" \
  "name: IP, type: string, jsonPath: '.status.interfaces[0].ipAddress'" 'name: NodeName, type: string, jsonPath: .status.nodeName' \
  "$(condition Ready Ready)" "$(condition Live-Migratable LiveMigratable), priority: 1" "$(condition Paused Paused), priority: 1"
install_crd virtualmachineinstancemigrations 'vmim, vmims' "$status" "$phase" \
  'name: VMI, type: string, jsonPath: .spec.vmiName'
