// Package v1alpha2 contains the virtualization.deckhouse.io API types that the VM controller model uses: VirtualMachine and
// VirtualMachineClass. They have only the CRD fields for placement, run policy, size and status. Updating a whole object
// through these types would drop all other fields, so the controller writes only status and finalizers.
package v1alpha2
