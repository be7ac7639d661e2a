package oracle

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

var _ = register(oracle{
	name:      AdmittedWorks,
	order:     100,
	holds:     "the operator does not keep failing",
	fails:     "the object is admitted, but the operator fails for ever:",
	suspects:  (*judge).endlessFailures,
	describe:  describeFailure,
	suitsCron: true,
	onRequest: true,
})

// failsForEver is the change of an object whose reconcile keeps failing.
const failsForEver Change = "fails-for-ever"

// endlessFailures returns the errors that the operator keeps logging although nothing is missing in the cluster.
func (j *judge) endlessFailures() (all []state.Diff, reason simrun.Reason) {
	for _, m := range j.specs() {
		diffs, why := j.endlessFailure(m)
		all, reason = append(all, diffs...), cmp.Or(reason, why)
	}
	return all, reason
}

func (j *judge) endlessFailure(m *manifest) ([]state.Diff, simrun.Reason) {
	logged := ErrorsAbout(m.ref.Name, j.Trace, j.ledger.Processes, j.Trace.Steps[max(j.history.lastStep, 0)].At+state.Transient)
	switch {
	case refuses(j.end.Content(m.ref)) || len(logged) == 0 && j.end.Failing() && j.end.PodsHealthy():
		return nil, RefusedInStatus
	case len(logged) == 0 || state.ReadinessOf(j.end.Content(m.ref)).Ready:
		return nil, ""
	case j.history.refused:
		return nil, RefusedEvent
	case j.Unanswered || complaintsIn(j.ledger, j.history.lastStep, len(j.Trace.Steps)).unanswered:
		return nil, UnhealthyBaseline
	case !j.end.PodsHealthy() || slices.ContainsFunc(logged, j.quotesInput):
		return nil, InvalidInput
	case j.waited() == nil:
		return nil, Unfinished
	}
	// The back-off doubles, so an error that persists is logged again in the last two thirds of a run of any length.
	later := j.waited().Trace
	recent := ErrorsAbout(m.ref.Name, later, j.ledger.Processes, later.End/3)
	if progresses(j.waited(), len(j.Trace.Steps)) {
		return nil, ""
	}
	recurs := func(text string) bool {
		return slices.ContainsFunc(logged, func(other string) bool { return CauseOf(other) == CauseOf(text) })
	}
	if !slices.ContainsFunc(recent, recurs) {
		return nil, ""
	}
	// Several errors may take turns. The first is the likeliest to cause the others.
	all := ErrorsAbout(m.ref.Name, j.Trace, j.ledger.Processes, 0)
	return []state.Diff{breach(j.end.Objects[m.ref], "", failsForEver, nil, messageOf(all[slices.IndexFunc(all, recurs)]))}, ""
}

// ErrorsAbout returns the errors that some processes log about the named object from a time on. Such an error mentions
// the name, or follows the start of a reconcile of that name. A server in the same program may log other errors for ever.
func ErrorsAbout(name string, t *engine.Trace, processes []string, from time.Duration) (all []string) {
	reconciling := map[string]bool{}
	for i := range t.Notes {
		switch n := &t.Notes[i]; {
		case !slices.Contains(processes, n.Process):
		case n.Op == lockstep.QueueGet || n.Op == lockstep.QueueDone:
			reconciling[n.Process] = n.Op == lockstep.QueueGet && state.HasWord(n.Key, name, nil)
		case n.Op == "error" && n.At >= from && (reconciling[n.Process] || state.HasWord(n.Text, name, nil)):
			all = append(all, n.Text)
		}
	}
	return all
}

// progresses reports whether the operator creates an object from a step on that has never existed before.
func progresses(l *state.Ledger, from int) bool {
	return slices.ContainsFunc(l.Objects, func(o *state.Object) bool {
		return o.Creator() == state.ByOperator && o.Created() >= from &&
			!slices.ContainsFunc(l.Objects, func(earlier *state.Object) bool { return earlier.Ref == o.Ref && earlier.Created() < from })
	})
}

// messageOf returns a logged error without the attributes of its log line.
func messageOf(logged string) string { return logAttributes.ReplaceAllString(logged, "") }

// refusal matches the type or reason of a condition, or a phase, that blames the spec. Stalled is kstatus' word.
var refusal = regexp.MustCompile(`(?i)invalid|validat|unsupported|not.?(supported|allowed|valid)|reject|refus|misconfig|stalled`)

// demand matches a message that tells the user what the spec lacks.
var demand = regexp.MustCompile(`(?i)\b(is required|must be (set|specified|provided))\b`)

// refuses reports whether a status says that the operator does not accept the spec.
func refuses(content map[string]any) bool {
	if state.ReadinessOf(content).Ready || state.ProblemOf(content) == "" {
		return false
	}
	return slices.ContainsFunc(jsonobj.Items(content, "status", "conditions"), func(c map[string]any) bool {
		blames := c["status"] == "True" && state.NamesProblem(jsonobj.String(c, "type")) && refusal.MatchString(jsonobj.String(c, "type"))
		// An error of the API server about a child uses the same words.
		message := jsonobj.String(c, "message")
		blames = blames || demand.MatchString(message) && !strings.Contains(message, " is invalid: ")
		return blames || refusal.MatchString(jsonobj.String(c, "reason")) && state.NamesProblem(jsonobj.String(c, "reason"))
	}) || slices.ContainsFunc(state.PhaseFields, func(name string) bool { return refusal.MatchString(jsonobj.String(content, "status", name)) })
}

// shortestQuote is the length from which a value in an error is no coincidence.
const shortestQuote = 4

// quotesInput reports whether an error quotes a value of a custom resource, or the name of one that another controller
// is to serve. The value is then wrong, or names something that does not exist.
func (j *judge) quotesInput(logged string) bool {
	text := messageOf(logged)
	for _, o := range j.end.Sorted() {
		if !o.Custom {
			continue
		}
		if !o.IsSpec() && o.Ref.Name != "" && strings.Contains(text, `"`+o.Ref.Name+`"`) {
			return true
		}
		for _, value := range textsOf(o.Content()["spec"]) {
			if len(value) >= shortestQuote && value != o.Ref.Name && value != o.Ref.Namespace && state.HasWord(text, value, nil) {
				return true
			}
		}
	}
	return false
}

// textsOf returns the strings at any depth of a value.
func textsOf(value any) (all []string) {
	switch v := value.(type) {
	case string:
		return []string{v}
	case map[string]any:
		for _, inner := range v {
			all = append(all, textsOf(inner)...)
		}
	case []any:
		for _, inner := range v {
			all = append(all, textsOf(inner)...)
		}
	}
	return all
}

func describeFailure(d Difference) Breach {
	return Breach{
		Mistake: CauseOf(fmt.Sprint(d.Found)),
		Title:   nameOf(d.Object) + " is admitted, but never works",
		Effect:  fmt.Sprintf("every reconcile of %s fails: %v", nameOf(d.Object), d.Found),
		Remedy:  "handle this form of the spec, or let the schema or a webhook reject it",
	}
}
