package oracle

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A reference is the outcome of a run of the folded scenario.
type reference struct {
	state      state.Snapshot
	complaints complaints
	broken     bool // an event failed, or the run did not reach its end
	// deleted are the objects that the operator has deleted, and jobs all Jobs that it has created.
	deleted []engine.Ref
	jobs    []*state.Object
}

// The times of reference runs. The first has a length that many histories share. The second, which
// only runs to confirm a difference, starts later and lasts as long as the run that it is compared with.
const (
	referenceTime = 3 * time.Minute
	secondDelay   = 67 * time.Second
	lengthUnit    = 5 * time.Minute
)

// A referenceKey holds all inputs of a reference run.
type referenceKey struct {
	setting any
	digest  [sha256.Size]byte
}

// reference returns the outcome of the first or the second reference run.
func (j *judge) reference(second bool) *reference { return j.referenceOf(j.history, second) }

// referenceOf is like reference for a part of the history.
func (j *judge) referenceOf(h *userHistory, second bool) *reference {
	s := h.folded(0)
	if second {
		s = h.folded(secondDelay)
		s.Until = (max(s.Until, j.Trace.End) + patience + lengthUnit - 1).Truncate(lengthUnit)
	} else {
		s.Until += referenceTime
	}
	return CachedReference(j.References, referenceKey{j.Setting, digest(s, second)}, func() (*reference, bool) {
		result := j.Fresh(s, second)
		l := state.NewLedger(result.Trace, j.ledger.Processes)
		failed := len(result.Events) < len(s.Timeline) || slices.ContainsFunc(result.Events, func(e run.DoneEvent) bool { return e.Failed })
		from := 0
		if len(result.Events) > 0 {
			from = result.Events[len(result.Events)-1].Step
		}
		return &reference{
			state: l.End(), complaints: complaintsIn(l, from, len(result.Trace.Steps)), broken: result.Broken || failed,
			deleted: deletedByOperator(l, 0), jobs: jobsOf(l),
		}, len(result.Trace.Steps) > 0
	})
}

// digest returns a hash of the inputs of a folded scenario's run. It leaves out positions in files, so that different
// histories with the same final manifests share a reference run.
func digest(s *scenario.Scenario, second bool) [sha256.Size]byte {
	around := s.Given.Around
	around.Ignore = nil
	var setting any
	if err := json.Unmarshal([]byte(jsonobj.Format([]any{around, s.Controllers, s.Given.Later})), &setting); err != nil {
		setting = fmt.Sprint(s)
	}
	all := []any{second, s.Until, withoutPositions(setting), s.Given.CRDs, s.Given.Fakes, s.Given.Settings}
	for _, o := range s.Given.Objects {
		all = append(all, o.Content)
	}
	for _, e := range s.Timeline {
		if apply, ok := e.Do.(*event.Apply); ok {
			all = append(all, e.At, apply.Object.Content)
		} else {
			all = append(all, e.At, e.Do.Point("").Verb, e.Do)
		}
	}
	return sha256.Sum256([]byte(jsonobj.Format(all)))
}

func withoutPositions(value any) any {
	for object := range jsonobj.Objects(value) {
		delete(object, "Pos")
	}
	return value
}
