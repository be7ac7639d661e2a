package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/newcmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// scenarioName matches valid names of scenarios and processes.
var scenarioName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)

func newCommand(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "new scenario",
		Short: "write the skeleton of a scenario",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			return scenariofiles.UnknownValue("new", "thing", args[0], []string{"scenario"})
		},
	}
	var controller, process, kind string
	o := tryOptions(a)
	s := &cobra.Command{
		Use:   "scenario NAME",
		Short: "write a commented scenario to start from",
		Long: `In an operator's repository, new scenario builds the operator and gets it running as try
does. It writes a short scenario that creates the sample of one kind, by default as
vmreplay/scenarios/NAME.yaml, and stores its guesses in vmreplay.guesses.yaml. The scenario
needs no init, and copies nothing: see docs/guides/scenarios.md.

Elsewhere, or with --process or --controller, it writes NAME.yaml with one event, one check,
and comments on what else a scenario can contain. In a checkout that a pack knows, or with
--kind, --main or --installation, --controller tree means the repository's operator.

NAME may be a path. An existing file is never overwritten.`,
		Example: `  vmreplay new scenario secret-comes-late --kind Backup
  vmreplay new scenario scenarios/pod-comes-late --controller tree --process mover`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			path := strings.TrimSuffix(strings.TrimSuffix(args[0], ".yaml"), ".yml") + ".yaml"
			name := strings.TrimSuffix(filepath.Base(path), ".yaml")
			if !scenarioName.MatchString(name) {
				return fmt.Errorf("%q: expected a name of lower-case letters, digits, dots and dashes", name)
			}
			chosen := kind+o.Choice.Main+o.Choice.Installation != ""
			_, pack := autoproject.OfPack() // its checkout has no binding for the skeleton
			if process == "" && (controller == "" || controller == run.TypeTree && (chosen || pack != nil)) {
				if err := newStarter(a, o, path, kind); chosen || !errors.Is(err, newcmd.ErrNoOperator) {
					return err
				}
			} else if chosen {
				return errors.New("--kind, --main and --installation apply to the repository's operator: leave out --controller and --process")
			}
			return newSkeleton(a, path, name, controller, process)
		},
	}
	s.Flags().StringVar(&kind, "kind", "", "the kind whose sample the scenario creates (default: the first that the operator reads)")
	s.Flags().StringVar(&o.Choice.Main, "main", "", "the folder of the operator's main package, if the guess is wrong")
	s.Flags().StringVar(&o.Choice.Installation, "installation", "", "the kustomization, chart, OLM bundle or manifest that installs the operator, if the guess is wrong")
	s.Flags().StringVar(&controller, "controller", "", "the type of controller: "+strings.Join(scenariofiles.ControllerTypes(), ", ")+", or "+run.TypeTree+" for one in its own source tree; none by default")
	s.Flags().StringVar(&process, "process", "", "the name of the controller's process; for a source tree, a name that its binding serves")
	cmdline.CompleteWords(s, "controller", append(scenariofiles.ControllerTypes(), run.TypeTree)...)
	c.AddCommand(s)
	return c
}

// newStarter writes a scenario for the operator around the working directory.
func newStarter(a *cli.App, o *pipeline.Options, file, kind string) error {
	if o.Dir = autoproject.Repository(); o.Dir == "" {
		return newcmd.ErrNoOperator
	}
	a.CalmScreen("new", a.Out, o)
	ctx, stop := a.UntilSignal()
	defer stop()
	path, err := newcmd.WriteStarter(ctx, o, file, kind)
	a.Pulse.Stop()
	if ctx.Err() != nil {
		return a.Interrupted("run the command again")
	} else if err != nil {
		return err
	}
	if path != file {
		file = strings.TrimSuffix(file, ".yaml")
	}
	o.OnNotice(render.Notice{Topic: render.Wrote, Text: path})
	next := render.Notice{Topic: render.Next, Text: "add the steps of the bug and a check, until this fails: vmreplay run " + shellword.Quote(file)}
	a.Screen.Close(next.String())
	return nil
}

func newSkeleton(a *cli.App, path, name, controller, process string) error {
	variants, known := packs.Simulator().Catalog().Controllers[controller]
	if !known && controller != "" {
		return scenariofiles.UnknownValue("--controller", "type of controller", controller, append(scenariofiles.ControllerTypes(), run.TypeTree))
	}
	howToRun := "vmreplay run " + shellword.Quote(path)
	if controller == run.TypeTree {
		variants = []string{checkout.None, checkout.All} // every patch series has these sets
		howToRun = "vmreplay run --tree DIR --package ./PKG --binding FILE " + shellword.Quote(path)
	}
	if process != "" && !scenarioName.MatchString(process) {
		return fmt.Errorf("--process: %q: expected a name of lower-case letters, digits, dots and dashes", process)
	}
	text, err := newcmd.ScenarioSkeleton(name, controller, process, variants)
	if err != nil {
		return err
	}
	if err := wholefile.Create(path, text); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.Out, "wrote %s\n%s\n", path, howToRun)
	return err
}
