// Package placement states which rules for the placement of a pod the fake scheduler implements. A fake that copies such
// rules from its own kind into a pod uses the same statement.
package placement

import "github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"

// MayPreempt is true if a pod fits on no node. Only then would a priority let one pod displace another.
const MayPreempt = `pods().exists(p, p.?status.?conditions.orValue([]).exists(c, c.?reason.orValue("") == "Unschedulable"))`

var required = implemented.FieldSet{Honoured: []string{"requiredDuringSchedulingIgnoredDuringExecution"}}

// Affinity holds the fields of an affinity that filter nodes.
var Affinity = implemented.FieldSet{Nested: map[string]implemented.FieldSet{"nodeAffinity": required, "podAffinity": required, "podAntiAffinity": required}}

// Spread holds the fields of a topology spread constraint that filters nodes.
var Spread = implemented.FieldSet{
	Honoured: []string{"labelSelector", "matchLabelKeys", "maxSkew", "minDomains", "nodeAffinityPolicy", "nodeTaintsPolicy", "topologyKey"},
	Values:   map[string][]string{"whenUnsatisfiable": {"DoNotSchedule"}},
}
