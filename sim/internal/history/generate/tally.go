package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Tally counts what the histories of a subject exercised.
type Tally struct {
	// Histories is the number of runs, without those that shrink a failure.
	Histories int
	// Skipped counts the histories and edits that could not be evaluated.
	Skipped map[Exclusion]int
	// ActsInSomeWorld reports that the operator has written the sample or created a child in a world of the corpus.
	ActsInSomeWorld bool

	tried   map[string]bool
	varied  []action.Variation
	remarks []string
}

// An Exclusion says why a history was not evaluated.
type Exclusion string

// The reasons.
const (
	Rejected     Exclusion = "the API server or a webhook rejected the action"
	Invalid      Exclusion = "the operator did not accept the value"
	MissingCRD   Exclusion = "the operator needed a kind that has no CRD"
	TooLarge     Exclusion = "the operator created too many objects to simulate"
	Unloadable   Exclusion = "the scenario was not valid"
	Inconclusive Exclusion = "the run hung"
)

// maxCreated is the number of objects above which a run that was stopped counts as too large, and not as
// a hot loop.
const maxCreated = 250

// maxObjects is the number of objects above which any run counts as too large. The engine does not stop an
// operator that creates objects with distinct names, and each such run takes many seconds.
const maxObjects = 2000

// skipReason returns why a run cannot be evaluated, or "".
func skipReason(r *run.Result) Exclusion {
	switch {
	case r == nil:
		return Unloadable
	case r.Status != run.Judged:
		return Inconclusive
	}
	switch failed, objects := r.Failed(), remaining(r.Trace.Steps); {
	case objects > maxObjects, objects > maxCreated && slices.Contains(failed, check.HotLoop):
		return TooLarge
	case slices.Contains(failed, check.Unserved):
		return MissingCRD
	case slices.Contains(failed, check.TimelineHappens):
		return Rejected
	}
	return ""
}

// remaining returns how many objects some steps created and did not delete.
func remaining(steps []engine.Step) (n int) {
	for i := range steps {
		for _, c := range steps[i].Changes {
			switch {
			case c.Ref.Kind == "Event":
			case c.Before == nil:
				n++
			case c.After == nil:
				n--
			}
		}
	}
	return n
}

// try records that some fields were changed, and with them their parents and what enables them.
func (t *Tally) try(changes []delta.FieldChange) {
	for _, c := range changes {
		for path := c.Path; len(path) > 0; path = path.Parent() {
			t.tried[path.String()] = true
		}
		t.try(c.With)
	}
}

// vary records that some inputs have been in some states.
func (t *Tally) vary(variations []action.Variation) {
	for _, v := range variations {
		if !slices.Contains(t.varied, v) {
			t.varied = append(t.varied, v)
		}
	}
}

// AddInputsTo adds the inputs that the histories have varied to those of other samples. The result is sorted, and so are
// the states of each input.
func (t *Tally) AddInputsTo(all []coverage.VariedInput) []coverage.VariedInput {
	for _, v := range t.varied {
		i, found := slices.BinarySearchFunc(all, v.Input, func(in coverage.VariedInput, name string) int { return strings.Compare(in.Name, name) })
		if !found {
			all = slices.Insert(all, i, coverage.VariedInput{Name: v.Input})
		}
		all[i].States = slices.Compact(slices.Sorted(slices.Values(append(all[i].States, string(v.State)))))
	}
	return all
}

// FieldsTried returns the number of fields that some history changed.
func (s *SampleSearch) FieldsTried() (n int) {
	for i := range s.Fields {
		if s.Tally.tried[s.Fields[i].Path.String()] {
			n++
		}
	}
	return n
}

// Remarks returns what is worth knowing about the subject, but no mistake.
func (t *Tally) Remarks() []string { return slices.Compact(slices.Sorted(slices.Values(t.remarks))) }

// Summary describes what the subject's histories exercised: in one line, and in one more for each reason
// why some were not evaluated.
func (s *SampleSearch) Summary() (line string, details []string) {
	line = fmt.Sprintf("%s: %s without faults, %d of %s changed", s.Kind(), render.Plural(s.Tally.Histories, "run"), s.FieldsTried(), render.Plural(len(s.Fields), "field"))
	if !s.Finished() {
		line += "; a larger budget runs more"
	}
	for _, why := range slices.Sorted(maps.Keys(s.Tally.Skipped)) {
		details = append(details, fmt.Sprintf("not evaluated in %s: %s", render.Plural(s.Tally.Skipped[why], "case"), why))
	}
	skipped := map[delta.SkipReason][]string{}
	for _, f := range s.Skipped {
		skipped[f.Reason] = append(skipped[f.Reason], f.Path.String())
	}
	for _, why := range slices.Sorted(maps.Keys(skipped)) {
		details = append(details, fmt.Sprintf("no value for %s, such as %s: %s", render.Plural(len(skipped[why]), "field"), cmp.Or(skipped[why][0], "spec"), why))
	}
	return line, details
}
