package simulator

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// checkGivenRows reports the initial objects with which the database of a pack cannot start.
func (m *simulator) checkGivenRows(s *scenario.Scenario) error {
	var problems scenario.Errors
	for _, name := range slices.Sorted(maps.Keys(m.systems)) {
		if database := implemented.OfSystem(name); database != nil && database.CheckRows != nil {
			problems = append(problems, m.checkRowsOf(database, s.Given.Objects)...)
		}
	}
	return problems.OrNil()
}

func (m *simulator) checkRowsOf(database *implemented.SupportStatement, given []scenario.Object) (problems scenario.Errors) {
	var rows []*scenario.Object
	var crds, contents []map[string]any
	for i := range given {
		if o := &given[i]; strings.HasPrefix(jsonobj.String(o.Content, "apiVersion"), database.Group+"/") {
			rows = append(rows, o)
			contents = append(contents, o.Content)
		}
	}
	if len(rows) == 0 {
		return nil
	}
	for i := range m.resources {
		if r := &m.resources[i]; r.Group == database.Group && r.Definition != nil {
			crds = append(crds, r.Definition())
		}
	}
	for _, p := range database.CheckRows(crds, contents) {
		problems = append(problems, &scenario.Error{Pos: rows[p.Object].At(p.Field), Message: database.Component + " refuses this row: " + p.Message})
	}
	return problems
}
