package ovncheckout

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

// failing holds the checks that a bug fails, by scenario.
type failing = map[string][]string

// fixedBy takes the number and the commit of a pull request for the main branch. The releases are those from v1.15 on. A release
// branch may have the change under another number, so they were found by its content.
func fixedBy(pullRequest int, commit string, releases ...string) *operator.UpstreamFix {
	return &operator.UpstreamFix{PullRequest: fmt.Sprint("kubeovn/kube-ovn#", pullRequest), Commit: commit, Releases: releases}
}

var knownBugs = operator.KnownBugs{AsOf: "886511888 (2 January 2027)", Bugs: []operator.ProductBug{{
	Effect: "A live migration hangs if the node of its target pod, or of the VM, is not known at the first attempt.",
	Fix:    fixedBy(6834, "a229dec3d", "v1.15.14", "v1.16.3", "v1.17.0"),
	Fails: failing{
		"bind-after-forty-minutes": {"set-up"}, "bind-after-ten-minutes": {"set-up"}, "both-nodes-unknown": {"set-up"},
		"source-node-unknown": {"set-up"}, "target-node-unknown": {"set-up"}, "target-pod-bound-late": {"set-up", "succeeds"},
	},
}, {
	Effect: "A live migration hangs if its target pod is not in the cache yet, or if the VM has a hot-plugged volume.",
	Fix:    fixedBy(7415, "16b24d03f", "v1.16.8", "v1.17.0"),
	Fails: failing{
		"pod-informer-behind": {"set-up", "succeeds"}, "dead-lock-until-the-time-out": {"succeeds"},
		"hotplug-move": {"set-up", "succeeds"}, "hotplug-target-bound-late": {"target-runs"}, "migration-state-missing": {"set-up"},
		"phase-leaves-scheduling": {"set-up"}, "vm-as-shipped": {"set-up", "succeeds", "empties-the-node", "converges"},
	},
}, {
	Effect: "A VM's port keeps the target node if a migration fails early.",
	Fix:    fixedBy(7415, "16b24d03f", "v1.16.8", "v1.17.0"),
	Fails: failing{
		"target-pod-fails-in-scheduling": {"port-is-left-to-the-machine"}, "ended-migrations-in-an-old-cache": {"port-is-left-to-the-machine"},
	},
}, {
	Effect: "A live migration hangs if its target pod is created late. With #7415 alone, it waits for a retry.",
	Fix:    fixedBy(7420, "da36be358", "v1.16.9", "v1.17.0"),
	Fails:  failing{"target-pod-not-created": {"set-up"}},
}, {
	Effect: "A VM's port gets the wrong nodes if an old launcher pod is deleted, or if the controller restarts.",
	Fix:    fixedBy(7420, "da36be358", "v1.16.9", "v1.17.0"),
	Fails: failing{
		"older-pod-deleted": {"succeeds", "options-stay"}, "finished-migration-replayed-last": {"options-hold", "options-stay"},
		"restart-in-scheduling": {"succeeds", "port-follows"},
	},
}, {
	Effect: "A migrated VM's port leaves all its port groups when the finished source pod is deleted.",
	Fix:    fixedBy(6666, "25878a137", "v1.15.11", "v1.16.1", "v1.17.0"),
	Fails:  failing{"groups-after-old-pod": {"still-in-a-group"}},
}, {
	Effect: "A live migration sets up only one of a VM's ports.",
	Fix:    fixedBy(6241, "9d4330ef9", "v1.15.9", "v1.16.0"),
	Fails:  failing{"all-nics-migrate": {"second-port", "second-port-moves"}},
}, {
	Effect: "A new cluster never gets its join switch if the cache of VPCs is late.",
	Fix:    fixedBy(6650, "6435556fa", "v1.15.24", "v1.16.3", "v1.17.0"),
	Fails:  failing{"first-start": {"comes-up"}},
}, {
	Effect: "The controller exits if the OVN databases are away for two minutes, as during a rotation of their certificates.",
	Fix:    fixedBy(7299, "e8179f7e1", "v1.15.24", "v1.16.3", "v1.17.0"),
	Fails:  failing{"database-away": {"stays-up"}},
}, {
	Effect: "The chassis of a VPC's BFD port do not follow the nodes that are labelled, join or leave.",
	Fix:    fixedBy(6891, "69bf350e7", "v1.15.15", "v1.16.3", "v1.17.0"),
	Fails:  failing{"bfd-follows-nodes": {"follows-label", "follows-join", "follows-removal"}},
}, {
	Effect: "The address of an IPAM-only attachment leaks if its NetworkAttachmentDefinition is deleted before the pod.",
	Fix:    fixedBy(7036, "c944e314a", "v1.15.20", "v1.16.3", "v1.17.0"),
	Fails:  failing{"ip-released-without-nad": {"ip-goes"}},
}, {
	Effect: "A restart of the controller deletes the port group of an AdminNetworkPolicy.",
	Fix:    fixedBy(6959, "542b1f19f", "v1.15.17", "v1.16.3", "v1.17.0"),
	Fails:  failing{"port-group-survives-restart": {"port-group-stays"}},
}, {
	Effect: "After a rule of an AdminNetworkPolicy is renamed, its ACL still names the old address set.",
	Fix:    fixedBy(7038, "52ebbc10c", "v1.17.0"),
	Fails:  failing{"anp-rule-renamed": {"acl-follows", "same-as-fresh", "restart-changes-nothing"}},
}, {
	Effect: "The address sets of NetworkPolicies stay after --enable-np is switched off.",
	Fix:    fixedBy(7269, "96306858a", "v1.17.0"),
	Fails:  failing{"policies-switched-off": {"sets-go"}, "leftover-rows": {"set-goes"}},
}, {
	Effect: "A deleted QoSPolicy stays terminating after the last EIP that uses it is gone.",
	Fix:    fixedBy(7176, "a7dc08397", "v1.17.0"),
	Fails:  failing{"qos-released-after-eip": {"finalizer-on-create", "kept-while-used", "policy-goes"}},
}, {
	Effect: "An OvnEip that is deleted while the controller restarts stays terminating.",
	Fix:    fixedBy(7220, "6eb352a17", "v1.17.0"),
	Fails:  failing{"eip-deleted-during-restart": {"eip-goes"}},
}, {
	Effect: "A new OvnEip without spec.v4Ip loses its status.v4Ip if a watch event takes longer than a request.",
	Fix:    fixedBy(7595, "fac394e1a", "v1.16.11", "v1.17.0"),
	Fails:  failing{"eip-keeps-its-address": {"has-address"}},
}, {
	Effect: "If the last events of a deleted migration arrive late, the controller retries its read for ever. After an abort, the port also keeps both nodes.",
	Cause:  "`handleAddOrUpdateVMIMigration` treats NotFound like any other error.",
	Fails:  failing{"retries-a-deleted-migration": {"lets-go"}},
}, {
	Effect: "If a migration is seen to finish after the next one was handed over, the port keeps the nodes of the first.",
	Cause:  "`handleAddOrUpdateVMIMigration` skips a migration whose state the VMI no longer has.",
	Fails:  failing{"state-of-the-next-migration": {"options-of-the-second"}},
}, {
	Effect: "If a migration has two target pods, the port may get the node of the wrong one.",
	Cause:  "`handleAddOrUpdateVMIMigration` takes the first pod of a list.",
	Fails:  failing{"second-target-pod": {"is-set-up", "options-stay", "follows-the-hand-over"}},
}, {
	Effect: "A running VM loses its port if a relist shows that an old launcher pod was deleted.",
	Cause:  "`handleDeletePod` keeps the port only for a pod with a deletionTimestamp.",
	Fails:  failing{"port-lost-after-new-list": {"port-stays"}},
}, {
	Effect: "If a VirtualMachine is deleted and its VMI keeps running, the VMI loses its port.",
	Cause:  "`handleDeleteVM` does not look for the VMI.",
	Fails:  failing{"port-lost-without-machine": {"port-stays"}},
}, {
	Effect: "After a cancelled migration, the VM's port stays in the port group of the target node, which selects where its traffic leaves the cluster.",
	Cause:  "`handleDeletePod` does not move the port back.",
	Fails:  failing{"groups-after-cancel": {"back-in-its-group", "restart-changes-nothing"}},
}, {
	Effect: "If a VM is created and deleted while the watch of IP objects stalls, its IP object stays until the controller restarts.",
	Cause:  "`handleDeletePod` takes a miss of its cache for a deletion.",
	Fails:  failing{"ip-outlives-vm": {"address-released"}},
}, {
	Effect: "If a Subnet is handed to a provider that is not OVN, its port to the router stays until the controller restarts.",
	Cause:  "`handleAddOrUpdateSubnet` returns early.",
	Fails:  failing{"subnet-provider-changed": {"restart-changes-nothing"}},
}, {
	Effect: "A deleted Subnet with multicast snooping stays terminating.",
	Cause:  "`readyToRemoveFinalizer` counts the address of the Subnet's own querier.",
	Fails:  failing{"querier-subnet-deleted": {"all-gone"}},
}, {
	Effect: "A node that joins again while the deletion of its IP object is late has no port and no IP object.",
	Cause:  "`createOrUpdateIPCR` returns for the old object in its cache, whose handler deletes the new port.",
	Fails:  failing{"node-rejoins": {"has-a-port"}},
}}}
