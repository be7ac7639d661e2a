package command

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// sourceOf returns the source in which to look for a report's lines: that of the tree which runs a scenario, if one does.
func sourceOf(s *scenariofiles.Selection, start *explore.Seed, report *bugreport.BugReport) (directed.CodeUnderTest, error) {
	switch {
	case start.Tree == nil:
		return directed.CodeUnderTest{}, nil
	case s.Trees.RealChoice().IsAny():
		return realSourceOf(s, report)
	}
	config, err := s.Trees.Config()
	if err != nil {
		return directed.CodeUnderTest{}, err
	}
	return readCode(userfile.Absolute(start.Tree.Module), config.Tree)
}

// realSourceOf returns the source of the only tree of --real that logs lines of a report. If the lines come from a model or from
// several trees, it returns no source, and the search follows them by their words.
func realSourceOf(s *scenariofiles.Selection, report *bugreport.BugReport) (directed.CodeUnderTest, error) {
	trees, err := scenariofiles.RealTrees(s)
	if err != nil {
		return directed.CodeUnderTest{}, err
	}
	var logging []checkout.Tree
	for _, t := range trees {
		logs, err := directed.LogsAnyLine(moduleOf(t.Tree), report)
		if err != nil {
			return directed.CodeUnderTest{}, err
		}
		if logs {
			logging = append(logging, t.Tree)
		}
	}
	if len(logging) != 1 {
		return directed.CodeUnderTest{}, nil
	}
	return readCode(moduleOf(logging[0]), logging[0])
}

func moduleOf(t checkout.Tree) string {
	return source.ModuleOf(userfile.Absolute(filepath.Join(t.Dir, t.Package)))
}

func readCode(module string, t checkout.Tree) (directed.CodeUnderTest, error) {
	files, err := scenariofiles.ReadSources(module, t)
	return directed.CodeUnderTest{Dir: module, Module: module, Program: coverage.Load(files)}, err
}
