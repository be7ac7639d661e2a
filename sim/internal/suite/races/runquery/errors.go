package runquery

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A LastingError is what the last reconciles of one key have all returned.
type LastingError struct {
	suite.ReconcileError
	Count int
}

// IsAmong reports whether some errors include one with the same text, apart from generated names and times.
func (e LastingError) IsAmong(others []LastingError) bool {
	return slices.ContainsFunc(others, func(other LastingError) bool { return state.Blur(other.Text) == state.Blur(e.Text) })
}

// LastingErrors has an entry for each key whose last reconcile has failed. Errors before the key's last injected one do not count.
func LastingErrors(t *suite.TestRun) (all []LastingError) {
	injected := Filter(t.Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) })
	for _, e := range t.Errors {
		i := slices.IndexFunc(all, func(known LastingError) bool { return known.Worker == e.Worker })
		switch {
		case slices.ContainsFunc(injected, func(o *suite.Operation) bool { return o.Worker == e.Worker && o.At >= e.At }):
		case i < 0:
			all = append(all, LastingError{e, 1})
		case state.Blur(all[i].Text) == state.Blur(e.Text):
			all[i] = LastingError{e, all[i].Count + 1}
		default:
			all[i] = LastingError{e, 1}
		}
	}
	return slices.DeleteFunc(all, func(e LastingError) bool { // a later reconcile has returned no error
		return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return o.Worker == e.Worker && o.Raised > e.At })
	})
}
