package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/report"
)

// scenarioFiles is saved.ScenarioFiles, and prints its warning.
func (a *app) scenarioFiles(s *scenario.Selection, args []string) ([]string, error) {
	paths, warning, err := saved.ScenarioFiles(s, args)
	if warning != "" {
		fmt.Fprintln(a.err, "warning:", render.OnOneLine(warning))
	}
	return paths, err
}

// printSavedFinding prints the finding that a saved scenario describes at its top.
func (a *app) printSavedFinding(path string) error {
	text, err := scenario.FindingHeading(path)
	if text != "" {
		_, err = fmt.Fprintf(a.out, "\n%s\n", report.Printable(text))
	}
	return err
}

// planFindings is like Selection.Plan, but also accepts the ID of a finding.
func (a *app) planFindings(s *scenario.Selection, args []string) (*scenario.Plan, error) {
	paths, err := a.scenarioFiles(s, args)
	if err != nil {
		return nil, err
	}
	p, err := s.Plan(paths)
	if err != nil && !slices.Equal(paths, args) {
		return nil, fmt.Errorf("%w\nfinding %s cannot be replayed until that is corrected, because a replay builds and runs the current code; the finding stays saved", err, args[0])
	} else if err != nil {
		return nil, err
	}
	if err := checkout.UseCurrentRoles(cmp.Or(s.Trees.Context, context.Background()), a.tryOptions(), &s.Trees, p.Cases); err != nil {
		fmt.Fprintln(a.err, "warning: saved scenarios run with their copies of the roles, which may be outdated:", render.OnOneLine(err.Error()))
	}
	return p, nil
}
