package racegate

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// changeOf returns what the search needs to plan the faults of a change in one suite.
func (g *gate) changeOf(ctx context.Context, s *suite.BuiltSuite, r *reach) (*races.Change, error) {
	listed, err := g.listingOf(ctx, s)
	if err != nil {
		return nil, err
	}
	change := &races.Change{Lines: r.lines, IsEdited: func(test wire.Test) bool { return isEdited(test, s.Module, r.edits) }}
	switch {
	case r.sharedInput != "":
		change.AffectsAllTests = "any of them may depend on " + r.sharedInput
	case r.edits.ChangesSetUp:
		change.AffectsAllTests = "the change edits their set-up"
	}
	linked := g.change.ownFolders(listed.Linked)
	isLinked := func(f *coverage.Callable) bool {
		return slices.Contains(linked, filepath.Dir(filepath.Join(r.code.Modules[coverage.Head], f.File)))
	}
	change.Functions = withCallers(r.code.Programs[coverage.Head], r.functions, isLinked)
	return change, nil
}

// withCallers returns some changed functions of a program, each with the callers that a suite links.
//
// The change has edited the callers of a function that it removes, so such a function is left out. A removed method or init
// function stays, without lines, because no line of the program needs to have called it.
func withCallers(program *coverage.Codebase, changed []*coverage.ChangedFunction, isLinked func(*coverage.Callable) bool) (all []*races.CalledFunction) {
	callers := program.CallersOfFunctions()
	converted := map[*coverage.Callable]*races.CalledFunction{}
	var convert func(*coverage.Callable) *races.CalledFunction
	convert = func(f *coverage.Callable) *races.CalledFunction {
		if known := converted[f]; known != nil {
			return known
		}
		called := &races.CalledFunction{Name: f.Name, Lines: races.ChangedLines{File: f.File, First: f.Line, Last: f.LastLine()}}
		converted[f] = called
		for _, caller := range callers[f] {
			if isLinked(caller) {
				called.Callers = append(called.Callers, convert(caller))
			}
		}
		return called
	}
	for _, f := range changed {
		version := f.Versions[coverage.Head]
		runsUncalled := strings.Contains(f.Name, ".") || f.Name == "init"
		switch {
		case version != nil:
			all = append(all, convert(version))
		case runsUncalled:
			all = append(all, &races.CalledFunction{Name: f.Name})
		}
	}
	return all
}
