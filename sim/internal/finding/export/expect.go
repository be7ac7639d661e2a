package export

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An expectation is what holds after the steps, once the bug is fixed.
type expectation struct {
	// crash is set if the operator must not panic, and loop if want must stop changing. Otherwise want must be true.
	crash *crash
	loop  *loopCheck
	// createsAgain reports that the loop creates objects, and lead is the time that it needs to begin.
	createsAgain bool
	lead         time.Duration
	// claim says that in words, as in "Service shop exists".
	claim string
	want  probe
	// otherwise, if set, is another outcome that counts as fixed.
	otherwise *probe
	// hold is how long want must stay true.
	hold time.Duration
	// found is the value that want has in the failing run.
	found string
	// difference is what want states.
	difference state.Difference
}

// The paths of probes that are not about a field.
const (
	namePath = "{.metadata.name}"
	// livePath is the name of an object, unless the object is being deleted.
	livePath = namePath + "{.metadata.deletionTimestamp}"
)

func exists(o object) probe { return probe{object: o, path: namePath, value: o.ref.Name} }

func isGone(o object) probe { return probe{object: o, path: namePath, value: absent} }

// expectationOf states the most telling difference of a violation that a real cluster can show too.
func (r recording) expectationOf(v *run.OracleFailure) (expectation, error) {
	switch oracle.TraitsOf(v.Oracle).Fix {
	case oracle.UnknownFix:
		return expectation{}, fmt.Errorf("the check %s says that %s, but only the operator's authors know which value to expect where", v.Check, oracle.Summary(v.Oracle))
	case oracle.ServedOrRefused:
		return r.refusedChild(v.Differences[0])
	}
	end := r.ledger.End()
	for _, d := range v.Differences {
		right := v.Expected[d.Object.String()]
		if v.Oracle == oracle.RestartChangesNothing {
			d, right = reversed(d), state.NewLedger(v.Probe.Trace, r.ledger.Processes).Before(v.Probe.Second).Content(d.Object)
		}
		if d.Change == state.Recreated && d.Field != "" { // a script checks the field, which must keep its value after the clean-up
			d.Change = state.Changed
			if d.Expected == nil {
				d.Change = state.Extra
			}
		}
		e, ok := r.state(d, v.Oracle, end.Content(d.Object), right)
		if e.difference = d; !ok {
			continue
		}
		if e.found = e.want.in(end.Content(d.Object)); d.Change == state.Recreated {
			e.found = d.Object.Name // the garbage collector may have had the last word
		}
		if !e.want.accepts(e.found) {
			return e, nil
		}
	}
	return expectation{}, fmt.Errorf("expected a difference that kubectl can read by name and compare with a fixed value, found: %s", v.Differences[0])
}

// reversed turns what a restart changes into what was wrong before it.
func reversed(d state.Difference) state.Difference {
	d.Expected, d.Found = d.Found, d.Expected
	switch d.Change {
	case state.Missing:
		d.Change = state.Extra
	case state.Extra:
		d.Change = state.Missing
	}
	return d
}

// state returns the expectation that a difference is gone. wrong and right are its object in the failing and in the
// expected state; each may be nil.
func (r recording) state(d state.Difference, oracleName string, wrong, right map[string]any) (expectation, bool) {
	o, ok := r.locate(d.Object)
	if !ok || state.Role(d.Object.Name) != d.Object.Name && wrong == nil {
		return expectation{}, false
	}
	switch {
	case d.Change == state.Recreated:
		return expectation{claim: o.String() + " is not created again", want: isGone(o)}, oracleName == oracle.CleansUp
	case d.Change == state.Stuck && d.Field == "":
		condition := "Ready"
		if jsonobj.Condition(wrong, "PodScheduled")["status"] == "False" {
			condition = "PodScheduled" // this needs no image
		}
		path := fmt.Sprintf("{.status.conditions[?(@.type==%q)].status}", condition)
		return expectation{claim: fmt.Sprintf("%s has the condition %s", o, condition), want: probe{object: o, path: path, value: "True"}}, true
	case d.Change == state.Stuck || d.Field == "" && d.Change == state.Extra:
		return expectation{claim: o.String() + " is deleted", want: isGone(o)}, true
	case d.Field == "":
		return expectation{claim: o.String() + " exists", want: probe{object: o, path: livePath, value: o.ref.Name}}, d.Change == state.Missing
	case d.Change == oracle.ListedTwice:
		name := fmt.Sprint(d.Expected)
		want := probe{object: o, path: fmt.Sprintf("{.status.conditions[?(@.type==%q)].type}", name), value: name}
		return expectation{claim: fmt.Sprintf("%s has one condition %s", o, name), want: want}, strings.HasPrefix(want.in(wrong), name+" ")
	}
	return stateField(d, o, wrong, right)
}

func stateField(d state.Difference, o object, wrong, right map[string]any) (expectation, bool) {
	if d.Change == oracle.FalselyReady || d.Change == oracle.Miscounted { // a fix may write any other value, or none
		path, ok := pathOf(d.Field, wrong)
		want := probe{object: o, path: path, value: textOf(d.Found), not: true}
		return expectation{claim: fmt.Sprintf("%s of %s is not %s", d.Field, o, want.value), want: want}, ok
	}
	if d.Expected == nil {
		path, ok := pathOf(d.Field, wrong)
		return expectation{claim: fmt.Sprintf("%s has no %s", o, d.Field), want: probe{object: o, path: path}}, ok
	}
	// Of a whole block, one value is enough, and leaves out the defaults of another version of Kubernetes.
	leaves := state.Flatten(map[string]any{d.Field: d.Expected}).Leaves
	for _, field := range slices.Sorted(maps.Keys(leaves)) {
		path, ok := pathOf(field, right)
		if !ok {
			path, ok = pathOf(field, wrong)
		}
		if value := textOf(leaves[field]); ok && state.Blur(value) == value {
			return expectation{claim: fmt.Sprintf("%s has the expected %s", o, field), want: probe{object: o, path: path, value: value}}, true
		}
	}
	return expectation{}, false
}

// refusedChild states that the operator gets past the child which the API server keeps refusing. The status may say
// instead why the operator does not create that child.
func (r recording) refusedChild(d state.Difference) (expectation, error) {
	end := r.ledger.End()
	owner, isNamed := r.locate(d.Object)
	for i := range slices.Backward(r.Trace.Steps) {
		s := &r.Trace.Steps[i]
		ref := engine.ParseKey(s.Point.Kind, s.Point.Object)
		if s.Point.Verb != "create" || s.Status() != http.StatusUnprocessableEntity || r.ledger.ActorOf(s.Point.Process) != state.ByOperator || end.Objects[ref] != nil {
			continue
		}
		// A refused object is not in the ledger, and its request may have had only a prefix of its name.
		if child, ok := r.locate(ref); ok && isNamed && state.Role(ref.Name) == ref.Name && strings.TrimRight(ref.Name, "-*") == ref.Name && ref.Name != "" {
			says := probe{object: owner, path: "{.status.conditions[*].reason}{.status.phase}{.status.state}", not: true}
			says.value = says.in(end.Content(d.Object))
			claim := fmt.Sprintf("%s exists, or the status of %s says why not", child, owner)
			return expectation{claim: claim, want: exists(child), otherwise: &says, found: absent, difference: d}, nil
		}
	}
	return expectation{}, fmt.Errorf("only the operator's log shows that %s never works, and an exported test sees only objects", d.Object)
}
