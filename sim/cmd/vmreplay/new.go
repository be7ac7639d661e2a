package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/command/skeleton"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// scenarioName matches valid names of scenarios and processes.
var scenarioName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

func (a *app) newCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "new scenario",
		Short: "write the skeleton of a scenario",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			return plan.Unknown("new", "thing", args[0], []string{"scenario"})
		},
	}
	var controller, process string
	s := &cobra.Command{
		Use:   "scenario NAME",
		Short: "write a commented scenario to start from",
		Long: `new scenario writes a valid scenario with one event and one check, and comments on what
else it can contain. NAME may be a path; the file is NAME.yaml. An existing file is never
overwritten.`,
		Example: `  vmreplay new scenario pod-comes-late
  vmreplay new scenario scenarios/pod-comes-late --controller tree`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return a.newScenario(args[0], controller, process) },
	}
	s.Flags().StringVar(&controller, "controller", "", "the type of controller: "+strings.Join(plan.ControllerTypes(), ", ")+", or "+sim.TypeTree+" for one in its own source tree; none by default")
	s.Flags().StringVar(&process, "process", "", "the name of the controller's process; for a source tree, a name that its binding serves")
	completeWords(s, "controller", append(plan.ControllerTypes(), sim.TypeTree)...)
	c.AddCommand(s)
	return c
}

func (a *app) newScenario(path, controller, process string) error {
	path = strings.TrimSuffix(strings.TrimSuffix(path, ".yaml"), ".yml") + ".yaml"
	name := strings.TrimSuffix(filepath.Base(path), ".yaml")
	if !scenarioName.MatchString(name) {
		return fmt.Errorf("%q: expected a name of lower-case letters, digits, dots and dashes", name)
	}
	variants, known := packs.Simulator().Catalog().Controllers[controller]
	if !known && controller != "" {
		return plan.Unknown("--controller", "type of controller", controller, append(plan.ControllerTypes(), sim.TypeTree))
	}
	run := "vmreplay run " + report.Quote(path)
	if controller == sim.TypeTree {
		variants = []string{tree.None, tree.All} // every patch series has these sets
		run = "vmreplay run --tree DIR --package ./PKG --binding FILE " + report.Quote(path)
	}
	if process != "" && !scenarioName.MatchString(process) {
		return fmt.Errorf("--process: %q: expected a name of lower-case letters, digits, dots and dashes", process)
	}
	text, err := skeleton.Scenario(name, controller, process, variants)
	if err != nil {
		return err
	}
	if err := wholefile.Create(path, text); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.out, "wrote %s\n%s\n", path, run)
	return err
}
