package virthandler

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/guestfields"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var _ = implemented.ByFake(Fake.Name,
	implemented.Subtree{Kind: facts.KindVM, At: "spec.template.spec", Fields: instanceFields, AtCreation: []string{"networks"}},
	implemented.Subtree{Kind: facts.KindVMI, At: "spec", Fields: instanceFields, AtCreation: []string{"networks"}},
)

var instanceFields = implemented.FieldSet{
	Honoured: []string{"terminationGracePeriodSeconds"},
	Data: []string{
		// virt-controller renders these into the launcher pod.
		"affinity", "architecture", "dnsConfig", "dnsPolicy", "evictionStrategy", "hostname", "livenessProbe", "networks", "nodeSelector",
		"priorityClassName", "readinessProbe", "schedulerName", "subdomain", "tolerations", "topologySpreadConstraints",
	},
	Nested: map[string]implemented.FieldSet{
		"domain": {
			Honoured: []string{"memory", "resources"},
			Data:     []string{"chassis", "clock", "cpu", "features", "firmware", "ioThreads", "ioThreadsPolicy", "machine"},
			Values:   map[string][]string{"rebootPolicy": {"Reboot"}},
			Nested:   map[string]implemented.FieldSet{"devices": guestfields.Devices},
		},
		"volumes": guestfields.Volumes,
	},
}
