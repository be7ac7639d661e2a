package supply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// A Need is an object that a run has lacked. discover.Operator.Supplies returns the candidates for its Want.
type Need struct {
	discover.Want
	// IsOptional reports that the sample does not ask for the object, and that the operator works without the object.
	// Only Prerequisites sets it.
	IsOptional bool

	read diagnose.Read
}

// needsOf returns a need for each of some reads that has found nothing, and for which a client could create an object.
func (r *reading) needsOf(asked []diagnose.Read) (all []Need) {
	for _, read := range asked {
		kind, served := r.Operator.KindCalled(strings.TrimSuffix(read.Kind+"."+read.Group, "."))
		if read.Kind = kind.Kind; !served || !r.isEmpty(&read) || state.IsHeartbeat(read.Ref(), nil) {
			continue
		}
		need := Need{Want: discover.Want{Kind: kind, Name: read.Name, Selector: read.Selector}, read: read}
		if !kind.Cluster {
			need.Namespace = cmp.Or(read.Namespace, r.sample.NamespaceOrDefault())
		}
		all = append(all, need)
	}
	return all
}

// isEmpty reports whether a read has found no object at any time of the run.
func (r *reading) isEmpty(read *diagnose.Read) bool {
	if read.Name != "" {
		return read.Missing
	}
	return !slices.ContainsFunc(r.ledger.Objects, func(o *state.Object) bool { return covers(read, o) })
}
