// Package kubevirtcheckout lets vmreplay run KubeVirt's virt-controller from a checkout, with nothing written. It contains
// no KubeVirt code.
//
// # What the pack adds
//
// In a real cluster, virt-operator installs virt-controller, so the repository has no manifests to discover.
//
//   - The controller runs in the namespace kubevirt, with its default flags and without RBAC rules.
//   - The cluster has a KubeVirt object with default settings, two nodes, the kinds of CDI, and the fakes virt-handler and cdi.
//   - An admission policy gives new VMIs and migrations their finalizers, a migration its label, and a VM a firmware UUID.
//     The VMI's finalizer has the name that the checkout's API declares. Package virtapi serves the subresources, and package
//     eviction answers evictions.
//   - The scenarios start after 5 s, when the controller is the leader.
//
// # Kinds
//
// The CRDs come from the Go source of the package pkg/virt-operator/resource/generate/components. The pack reads that
// source instead of running it, so discovery needs no build and runs none of the repository's code.
//
// Each function with a literal of the type CustomResourceDefinitionSpec defines a CRD. A literal of the type
// CustomResourceSubresources elsewhere in the function applies to all versions, and the map CRDsValidation has the
// schemas. Descriptions, printer columns and the texts of deprecation warnings are left out. A value that is computed, or
// a spec that the function changes afterwards, is refused with its line.
package kubevirtcheckout
