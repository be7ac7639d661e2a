package try

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// repair changes the inputs if a run shows that the operator lacks something, and reports whether
// it did. With advise, it also reports what only the user can supply. Without, the run is a probe, after
// which it tries the objects and neighbours that the operator looked for.
func (s *session) repair(sc *workload.Scenario, r *sim.Result, missing *missingCRDs, advise bool) bool {
	if diagnose.ExtendStubs(s.operator, r.Advice) || s.setNeighbours(s.supplies.neighbours) || advise && s.adoptSupplies(sc.Sample, r) {
		return true
	}
	if advise {
		s.advise(r.Advice)
	}
	return s.supplyObjects(sc, r) || s.dropUnknownFlags(r) || s.dropFailedCompanions(r) || s.addCRDs(r, missing) ||
		!advise && s.supplyMissing(sc, r)
}

func (s *session) supplyObjects(sc *workload.Scenario, r *sim.Result) bool {
	added := diagnose.Supply(s.operator, sc.Sample, sc.Previous, r.Trace)
	for _, a := range added {
		if a.Reason == diagnose.Reference { // its content is synthesized
			s.guess(Guess{Topic: Added, Text: a.Object.String(), Why: "which the " + a.SampleKind + " refers to", Object: a.Object})
		} else if s.firstTime([2]any{a.Reason, a.Object}) && s.firstTime(a.String()) { // several objects may give the same line
			s.notify(Added, a.String())
		}
	}
	return len(added) > 0
}

// dropUnknownFlags removes the arguments that the program rejects.
func (s *session) dropUnknownFlags(r *sim.Result) bool {
	dropped := s.operator.DropUnknownFlag(diagnose.UnknownFlag(r.Trace))
	if len(dropped) > 0 {
		s.notifyf(Skipped, "%s: the program does not know this flag. The Deployment in %s may run another program: see --deployment", strings.Join(dropped, " "), s.operator.Source)
	}
	return len(dropped) > 0
}

// dropFailedCompanions removes the companion processes that exit before any run has passed. They
// need something that discovery did not find.
func (s *session) dropFailedCompanions(r *sim.Result) (dropped bool) {
	for _, exit := range r.Exits {
		if !s.started && s.operator.RemoveCompanion(exit.Process) {
			var details []string
			if exit.Value != "" {
				details = []string{"panic: " + exit.Value}
			}
			s.notify(Skipped, exit.Summary(), append(details, lastLogLines(r.Trace, exit.Process)...)...)
			dropped = true
		}
	}
	return dropped
}

// missingCRDs collects the CRDs of other projects that a run lacks: files in the operator's
// dependencies, or else CRDs derived from Go types.
type missingCRDs struct {
	source  *plan.Case
	files   []string
	derived []map[string]any
}

// find implements sim.Options.Definition.
func (m *missingCRDs) find(kind schema.GroupResource) string {
	file := m.source.Definition(kind)
	if file != "" {
		m.files = append(m.files, file)
	} else if derived := m.source.Declared(kind); derived != nil {
		m.derived = append(m.derived, derived)
	}
	return file
}

func (s *session) addCRDs(r *sim.Result, missing *missingCRDs) bool {
	for _, kind := range diagnose.MissingKinds(r.Trace) {
		missing.find(kind)
	}
	if names := s.operator.AddCRDFiles(missing.files); len(names) > 0 {
		s.notify(Added, "the CRDs "+strings.Join(names, ", "))
		return true
	}
	names := s.operator.AddCRDs(missing.derived)
	if len(names) > 0 {
		s.notify(Added, "the CRDs "+strings.Join(names, ", ")+", derived from their Go types; their objects are not validated")
	}
	return len(names) > 0
}

// maxLogLines is how many log lines a notice quotes.
const maxLogLines = 5

// lastLogLines returns the last distinct lines that a process logged.
func lastLogLines(run *engine.Trace, process string) (lines []string) {
	for _, n := range slices.Backward(run.Notes) {
		if n.Process == process && n.Source == lockstep.SourceLog && len(lines) < maxLogLines && !slices.Contains(lines, n.Text) {
			lines = append(lines, n.Text)
		}
	}
	slices.Reverse(lines)
	return lines
}

// withLog appends the last log lines of a process to text, as the details of a notice.
func withLog(text string, run *engine.Trace, process string) []string {
	lines := lastLogLines(run, process)
	if len(lines) == 0 {
		return []string{text}
	}
	all := []string{text + "; its last log lines:"}
	for _, line := range lines {
		all = append(all, "  "+line)
	}
	return all
}
