package check

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Most checks without an expression forbid something, and so pass in a run in which nothing happens. Each of them therefore
// has a premise: what a run needs for the check to be able to fail. For deletionsComplete, that is a deletion. The check
// looks for its premise as it is evaluated, and names a missing one in Result.Lacks.

// Needs returns the result of a check with a premise, which is a noun phrase such as "a deletion". A result that has failed
// stays as it is, and so does one that lacks an earlier premise.
func (r Result) Needs(premise string, isMet bool) Result {
	if r.OK && !isMet && r.Lacks == "" {
		r.Lacks = premise
	}
	return r
}

// Controllers names the processes under test. A check that names no process is about those.
func (m *Monitor) Controllers(names []string) { m.controllers = names }

// needsProcess adds the premise that a process runs at some time after from. If process is "", any controller serves.
func (m *Monitor) needsProcess(r Result, t *engine.Trace, process string, from time.Duration) Result {
	candidates := m.controllers
	if process != "" {
		candidates = []string{process}
	}
	if len(candidates) == 0 { // the scenario is about the fakes
		return r
	}
	runs := func(name string) bool { return runsAfter(t, name, from) }
	return r.Needs("a running "+strings.Join(candidates, " or ")+" after "+FormatTime(from), slices.ContainsFunc(candidates, runs))
}

// runsAfter reports whether a process runs at some time between from and the end of the run.
func runsAfter(t *engine.Trace, process string, from time.Duration) bool {
	if from >= t.End {
		return false
	}
	for i := range slices.Backward(t.Steps) {
		s := &t.Steps[i]
		if stoppedBy(s) == process {
			return s.At > from
		}
		if s.Point.Process == process {
			return true
		}
	}
	return true
}

// stoppedBy returns the process that a step stops, or "".
func stoppedBy(s *engine.Step) string {
	switch s.Point.Verb {
	case engine.VerbStop:
		return s.Point.Process
	case "crash", "restart": // timeline events
		return s.Point.Object
	}
	return ""
}
