package cause

import (
	"fmt"
	"go/scanner"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// evidence is the part of an inquiry that looks for facts which support a mark.
type evidence struct{ *inquiry }

// addEvidence completes a mark with the values that its condition reads, and with a log line that tells the failing run apart.
func (q evidence) addEvidence(m *Mark) {
	if m.File == "" || m.Act == IgnoresEvent || m.Act == Panics || m.Act == IsDenied || m.Act == Fails {
		return
	}
	m.Values = q.valuesOf(m.Condition)
	if q.Passing != nil || q.violation != nil { // otherwise no passing run tells which lines are usual
		m.Logged = q.unusualLine(*m)
	}
}

// unusualLine returns the last error that the reconciler with the marked code logs after the user's last action, and that
// no passing run has, or "".
func (q evidence) unusualLine(m Mark) string {
	usual := map[string]bool{}
	for _, t := range q.passingRuns() {
		for i := range t.Notes {
			if n := &t.Notes[i]; n.Source == protocol.SourceLog {
				usual[Normalize(n.Text)] = true
			}
		}
	}
	marked := lastIndex(q.path, func(v visit) bool { return v.File == m.File && v.Function == m.Function })
	if marked < 0 || len(q.passingRuns()) == 0 {
		return ""
	}
	reconcilers := q.reconcilers()
	begins := lastIndex(q.path[:marked+1], func(v visit) bool { return v.Kind == engine.EntersFunction && reconcilers[frameAt(v.Waypoint).name()] })
	if begins < 0 {
		return ""
	}
	own := frameAt(q.path[begins].Waypoint).name()
	for i := range slices.Backward(q.Run.Trace.Notes) {
		n := &q.Run.Trace.Notes[i]
		if n.Source != protocol.SourceLog || n.Op != "error" || n.At > q.Check.At || n.After < q.path[begins].after || !q.program.processes[n.Process] || usual[Normalize(n.Text)] {
			continue
		}
		if slices.ContainsFunc(q.program.resolve(n.Callers), func(f frame) bool { return f.name() == own }) || len(n.Callers) == 0 && q.onlyReturns(own, reconcilers, n) {
			return n.Text
		}
	}
	return ""
}

// onlyReturns reports whether one reconciler, and no other, returns a value just before a log line. A library that
// logs the error of a reconcile leaves none of the operator's functions on the call stack.
func (q evidence) onlyReturns(own string, reconcilers map[string]bool, n *engine.Note) (returns bool) {
	for _, v := range q.path {
		if name := frameAt(v.Waypoint).name(); v.after == n.After && v.at == n.At && reconcilers[name] {
			if name != own {
				return false
			}
			returns = true
		}
	}
	return returns
}

// reconcilers returns the names of the functions with which the reconciles begin that make a request.
func (q evidence) reconcilers() map[string]bool {
	all := map[string]bool{}
	for i := range q.steps {
		if s := &q.steps[i]; q.program.isRequest(s) {
			all[q.program.reconcilerOf(s).name()] = true
		}
	}
	return all
}

// passingRuns returns the runs with which the failing run is compared.
func (q evidence) passingRuns() (all []*engine.Trace) {
	if q.Passing != nil {
		all = append(all, q.Passing.Trace)
	}
	if v := q.violation; v != nil {
		all = append(all, v.Fresh)
	}
	return slices.DeleteFunc(append(all, q.Typical), func(t *engine.Trace) bool { return t == nil })
}

// valuesOf describes the fields of the user's object that a condition reads, such as "spec.size is 3" for
// "if n == c.Spec.Size". The source has no types, so it leaves out a field that another object of the run has too.
func (q evidence) valuesOf(condition string) string {
	var values []string
	for _, path := range selectedPaths(condition) {
		var found []string
		for ref, r := range q.finalObjects() {
			for field, value := range state.Flatten(r.Content()).Leaves {
				if strings.EqualFold(field, path) {
					found = append(found, fmt.Sprintf("%s of %s %s is %s", field, strings.Split(ref.Kind, ".")[0], ref.Name, jsonobj.Format(value)))
				}
			}
		}
		if len(found) == 1 && !slices.Contains(values, found[0]) {
			values = append(values, found[0])
		}
	}
	return strings.Join(values, ", ")
}

// selectedPaths returns the chains of selectors in Go code from Spec or Status onwards: "Spec.Size" for "c.Spec.Size > 0".
func selectedPaths(code string) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	path := ""
	for t := token.ILLEGAL; t != token.EOF; {
		var text string
		switch _, t, text = s.Scan(); {
		case t == token.IDENT && path != "":
			path += "." + text
		case t == token.IDENT && (text == "Spec" || text == "Status"):
			path = text
		case t != token.PERIOD && path != "":
			all, path = append(all, path), ""
		}
	}
	return all
}
