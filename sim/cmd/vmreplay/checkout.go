package main

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A scenarioUse says what a command does with the project's scenarios.
type scenarioUse int

const (
	runScenarios scenarioUse = iota // without the saved findings
	runWithFindings
	loadWithFindings // nothing runs, so the operator need not be built
)

// scenariosOf returns the scenarios that a command runs: paths, or else the project's, or else those that a pack has
// for the checkout. The caller must close the result.
func scenariosOf(a *cli.App, c *cobra.Command, s *scenariofiles.Selection, paths []string, use scenarioUse) (*autoproject.Checkout, error) {
	if len(paths) == 0 {
		p, err := scenariofiles.Project(".")
		if err != nil {
			return nil, err
		}
		if root := autoproject.Repository(); root != "" && s != nil {
			s.ImpliedFolders = []string{userfile.Relative(filepath.Join(root, scenariofiles.DefaultScenarios))}
		}
		if use != runScenarios {
			paths = scenariofiles.SavedFindings(p)
		}
		if use == runWithFindings {
			paths = append(paths, unlistedFindings(p, s)...)
		}
		if len(paths)+len(p.Scenarios) > 0 {
			paths = slices.Concat(autoproject.Scenarios(p), paths)
		}
	}
	if s == nil {
		return &autoproject.Checkout{Paths: paths}, nil
	}
	o := tryOptions(a)
	o.BuildProgress = a.BuildProgress()
	shown := map[string]bool{} // discovery may run twice
	o.OnNotice = func(n render.Notice) {
		showsValues := n.Topic == render.ChartValues && !a.Quiet
		isWanted := n.Topic == render.QuestionTopic || n.Topic == render.Warning || showsValues
		if isWanted && !shown[n.String()] {
			shown[n.String()] = true
			fmt.Fprint(a.Err, report.Printable(n.String()))
			if n.IsIgnoredInput {
				s.IgnoredInputs = append(s.IgnoredInputs, n.Text)
			}
		}
	}
	if use == loadWithFindings {
		return autoproject.Inspect(c.Context(), o, s, paths)
	}
	return autoproject.Open(c.Context(), o, s, paths)
}

// unlistedFindings is checkout.AddUnlistedFindings, unless the user has asked for built-in scenarios.
func unlistedFindings(p *project.File, s *scenariofiles.Selection) []string {
	if s == nil {
		return nil
	}
	if namesBuiltIns(s) && len(autoproject.Scenarios(p)) == 0 {
		return nil
	}
	return autoproject.AddUnlistedFindings(p, &s.Trees)
}

// takesScenarios makes a command run the scenarios of scenariosOf. s is nil if a pack's scenarios do not apply. rule says
// whether the command also takes the ID of a finding.
func takesScenarios(a *cli.App, c *cobra.Command, s *scenariofiles.Selection, use scenarioUse, rule saved.ArgumentRule) {
	validate, run := c.Args, c.RunE
	c.Args = cobra.ArbitraryArgs // validated below, once the defaults are filled in
	c.RunE = func(c *cobra.Command, paths []string) error {
		if _, err := rule.ResolveAll(paths); err != nil {
			return err
		}
		chosen, err := scenariosOf(a, c, s, paths, use)
		if err != nil {
			return err
		}
		defer chosen.Close()
		if validate != nil {
			if err := validate(c, chosen.Paths); err != nil {
				return err
			}
		}
		return run(c, chosen.Paths)
	}
	c.ValidArgsFunction = cmdline.CompleteScenarios
}
