// Package virthandler fakes virt-handler and virt-launcher on all nodes. It starts and stops the domains of the VMIs that
// virt-controller hands over, and performs live migrations, in which the target prepares and the source transfers the domain.
// It reports all progress in the VirtualMachineInstance (kubevirt.md#transfer-of-the-domain).
//
// Domains (libvirt, QEMU) are simulated by timers, and actions inside the guest by an annotation
// (facts.AnnotationGuest). The package depends on fakekit, facts and hotplug, and accesses the pods that run
// domains through the Launchers interface.
package virthandler
