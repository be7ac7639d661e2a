package simulator

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// IgnoredInputs returns the inputs of a run that its fakes and databases do not implement: see checklint.Analysis.Ignored.
func IgnoredInputs(r *run.Result, isAuthored bool) checklint.Ignored {
	loaded := compiledOf(r.Scenario)
	return loaded.sim.lint.Ignored(r, loaded.statements(r.StubUse().Systems), isAuthored)
}

// statements returns what the components of a run implement. The systems that the controllers have called come first,
// because a warning names the first component that ignores an input.
func (s *compiled) statements(called []string) (all []*implemented.SupportStatement) {
	served := map[string]bool{} // the groups of the called systems, whose rows are no concern of another system
	for _, name := range called {
		if statement := implemented.OfSystem(name); statement != nil {
			all = append(all, statement)
			served[statement.Group] = statement.Group != ""
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.sim.systems)) {
		if statement := implemented.OfSystem(name); statement != nil && !statement.IfCalled && !slices.Contains(called, name) && !served[statement.Group] {
			all = append(all, statement)
		}
	}
	for _, d := range s.fakes {
		if slices.Contains(s.activeFakes, d.Name) {
			all = append(all, implemented.OfFake(d.Name))
		}
	}
	return slices.DeleteFunc(all, func(statement *implemented.SupportStatement) bool { return statement == nil })
}
