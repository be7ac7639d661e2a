package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// scenarioFiles is saved.ScenarioFiles, and prints its warning.
func scenarioFiles(a *cli.App, s *scenariofiles.Selection, args []string) ([]string, error) {
	paths, warning, err := saved.ScenarioFiles(s, args)
	if warning != "" {
		fmt.Fprintln(a.Err, "warning:", render.OnOneLine(warning))
	}
	return paths, err
}

// printSavedFinding prints the finding that a saved scenario describes at its top.
func printSavedFinding(a *cli.App, path string) error {
	text, err := scenariofiles.FindingHeading(path)
	if text != "" {
		_, err = fmt.Fprintf(a.Out, "\n%s\n", report.Printable(text))
	}
	return err
}

// planFindings is like Selection.Plan, but also accepts the ID of a finding.
func planFindings(a *cli.App, s *scenariofiles.Selection, args []string) (*scenariofiles.Plan, error) {
	paths, err := scenarioFiles(a, s, args)
	if err != nil {
		return nil, err
	}
	p, err := s.Plan(paths)
	if err != nil && !slices.Equal(paths, args) {
		return nil, fmt.Errorf("%w\nfinding %s cannot be replayed until that is corrected, because a replay builds and runs the current code; the finding stays saved", err, args[0])
	} else if err != nil {
		return nil, err
	}
	if err := autoproject.UseCurrentRoles(cmp.Or(s.Trees.Context, context.Background()), tryOptions(a), &s.Trees, p.Cases); err != nil {
		fmt.Fprintln(a.Err, "warning: saved scenarios run with their copies of the roles, which may be outdated:", render.OnOneLine(err.Error()))
	}
	return p, nil
}
