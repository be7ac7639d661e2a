package northbound

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Kind is the kind under which port rows are stored.
const Kind = "LogicalSwitchPort"

var groupVersion = schema.GroupVersion{Group: "ovn.vmreplay", Version: "v1"}

// APIVersion is the apiVersion of the rows.
var APIVersion = groupVersion.String()

// Options that pin a port to one or more chassis.
const (
	// OptionRequestedChassis holds one chassis, or "source,target" during a migration.
	OptionRequestedChassis = "requested-chassis"
	// OptionActivation controls when the target takes over. Its only value is ActivationRARP.
	OptionActivation = "activation-strategy"
	// ActivationRARP waits for the reverse ARP that QEMU sends when it resumes.
	ActivationRARP = "rarp"
)

// Resource returns the resource that holds the port rows, for apiserver.Options.
func Resource() apiserver.Resource {
	return apiserver.Resource{
		Group: groupVersion.Group, Version: groupVersion.Version,
		Plural: "logicalswitchports", Singular: "logicalswitchport", Kind: Kind,
		ShortNames: []string{"port", "lsp"}, Internal: true,
	}
}

// A Port is one row, as the ovn-controllers read it.
type Port struct {
	Row
	// Requested lists the chassis in requested-chassis, in order.
	Requested []string
	Revision  engine.Revision
}

func readPort(r engine.Revision) *Port {
	p := &Port{Row: rowOf(r), Revision: r}
	for _, name := range strings.Split(p.Options[OptionRequestedChassis], ",") {
		if name = strings.TrimSpace(name); name != "" {
			p.Requested = append(p.Requested, name)
		}
	}
	return p
}

// allows reports whether a chassis may claim the port: requested-chassis is unset or lists the
// chassis.
func (p *Port) allows(chassis string) bool {
	return len(p.Requested) == 0 || slices.Contains(p.Requested, chassis)
}
