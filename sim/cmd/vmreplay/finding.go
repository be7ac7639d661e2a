package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/command/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/report"
)

// resolveFindings replaces the ID of a finding with its saved file, and completes s for its replay. It warns
// if the finding's source has changed.
func (a *app) resolveFindings(s *scenario.Selection, args []string) ([]string, error) {
	if err := refuseRaces("a scenario or its finding", args...); err != nil {
		return nil, err
	}
	if len(args) != 1 {
		if i := slices.IndexFunc(args, scenario.NamesFinding); i >= 0 {
			return nil, fmt.Errorf("%s: expected the ID of a finding alone, found %d arguments: replay one finding at a time", args[i], len(args))
		}
		return args, nil
	}
	path, record, err := scenario.ResolveFinding(s, args[0])
	if warning := record.Warning(); warning != "" {
		fmt.Fprintln(a.err, "warning:", render.OnOneLine(warning))
	}
	return []string{path}, err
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
	paths, err := a.resolveFindings(s, args)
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
