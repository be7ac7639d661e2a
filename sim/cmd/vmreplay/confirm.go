package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/confirm"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

const confirmHelp = `confirm replays a finding in real time, on a kube-apiserver and an etcd that it starts on
127.0.0.1 and removes again. The operator is an ordinary Go build. The verdict is "confirmed"
(exit code 1), "not confirmed" (0) or "cannot be tried" (3). Your kubeconfig is never read.

For a finding of vmreplay test, confirm runs the spec on real envtest, first without faults
and then with the finding's delays and errors, and checks that the same line fails.

With --samples, confirm creates each sample in the simulation and on the real servers, and
lists the differences (exit code 1 if there are any).

The servers come from KUBEBUILDER_ASSETS, or from the store of setup-envtest.
See docs/start/findings.md#confirming-a-finding-on-real-servers.`

func confirmCommand(a *cli.App) *cobra.Command {
	var (
		s              scenariofiles.Selection
		samples, steps bool
		argument       string
	)
	o, discovery := &confirm.Options{T: a.T}, tryOptions(a)
	c := &cobra.Command{
		Use:   "confirm ID | PATH | --samples [DIR]",
		Short: "replay a finding on a real kube-apiserver",
		Long:  confirmHelp,
		Example: `  vmreplay confirm 29bb9366
  vmreplay confirm --samples ~/widget-operator`,
	}
	var ofSamples []string
	takesOperator(c, discovery, &argument, func() error {
		if err := checkConfirmFlags(c, o, samples, ofSamples, argument); err != nil {
			return err
		}
		rule := saved.AnyFinding
		if samples {
			rule = saved.OperatorFolder
		}
		arg, err := rule.Resolve(argument)
		if err != nil {
			return err
		}
		why := confirm.WhyNotOn(runtime.GOOS)
		if why == "" && arg.Kind == saved.SuiteFinding {
			why = confirm.WhyNotRace(&arg.Race.Race)
		}
		if why != "" {
			printIndented(a, string(confirm.Untried), []string{why})
			return a.Stopped(why)
		}
		if o.Assets, err = realtime.FindBinaries(); err != nil {
			return err
		}
		a.LogTo(a.Err, discovery)
		a.HideRuns(discovery)
		o.Notify = discovery.OnNotice
		if samples {
			discovery.Dir = argument
			return confirmSamples(a, o, discovery, steps)
		}
		if arg.Kind == saved.SuiteFinding {
			return confirmRace(a, c, o, arg, steps)
		}
		s.CodeSource.Deprecations, s.DefaultVariant = &a.Deprecations, !c.Flags().Changed("variant")
		s.Trees.Warnings, s.Trees.Progress, s.Trees.Isolation.Log = a.Err, a.BuildProgress(), &a.Uses
		return confirmFinding(a, o, &s, argument, steps)
	})
	c.Flags().VisitAll(func(f *pflag.Flag) { ofSamples = append(ofSamples, f.Name) })
	c.Flags().BoolVar(&samples, "samples", false, "compare what the samples of the operator in DIR become in the simulation and on real servers")
	c.Flags().BoolVar(&steps, "timeline", false, "print every step of the real run")
	c.Flags().DurationVar(&o.Limit, "for", 10*time.Minute, "give up a finding or a sample after this time, not counting the build")
	c.Flags().DurationVar(&o.Quiet, "settle", 3*time.Second, "how long nothing must change until the cluster counts as converged; raise it on a busy machine")
	cli.TreesFileFlag(c.Flags(), &s.Trees)
	c.Flags().StringVar(&s.Trees.Dir, "tree", "", "the source tree of a scenario: a name from the project file")
	c.Flags().StringVar(&s.Variant, "variant", "", cli.OneVariantUsage)
	return c
}

func checkConfirmFlags(c *cobra.Command, o *confirm.Options, samples bool, ofSamples []string, argument string) error {
	if o.Limit <= 0 || o.Quiet <= 0 {
		return fmt.Errorf("--for and --settle: expected durations above 0, found %s and %s", o.Limit, o.Quiet)
	}
	misplaced, purpose := ofSamples, "--samples"
	if samples {
		misplaced, purpose = []string{"trees", "tree", "variant"}, "a finding"
	}
	for _, name := range misplaced {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s applies only to %s: remove it", name, purpose)
		}
	}
	switch {
	case !samples && c.ArgsLenAtDash() >= 0:
		return errors.New("arguments for the operator apply only to --samples, because a finding has saved its own: remove them")
	case !samples && argument == "":
		return errors.New("expected the ID of a finding, the path of a scenario, or --samples, found none: vmreplay try prints the IDs")
	}
	return nil
}

func confirmFinding(a *cli.App, o *confirm.Options, s *scenariofiles.Selection, argument string, steps bool) error {
	p, err := planFindings(a, s, []string{argument})
	if err != nil {
		return err
	}
	defer p.Close()
	if len(p.Cases) != 1 {
		return fmt.Errorf("%s: confirm takes one scenario and one variant, found %d runs: name a file, or give --variant", argument, len(p.Cases))
	}
	cli.SetMaxProcs(runtime.NumCPU())
	outcome, err := confirm.Finding(context.Background(), o, p) // a signal ends the process, which takes its children and files with it
	if err != nil {
		return err
	}
	if steps && outcome.Trace != nil {
		if err := timeline.Print(a.Out, outcome.Trace, realTimeline(a)); err != nil {
			return err
		}
	}
	return printConfirmation(a, outcome)
}

func confirmRace(a *cli.App, c *cobra.Command, o *confirm.Options, arg saved.Argument, steps bool) error {
	for _, name := range []string{"settle", "trees", "tree", "variant"} {
		if c.Flags().Changed(name) {
			return arg.RefuseFlag(name)
		}
	}
	ctx := context.Background() // a signal ends the process, as in confirmFinding
	s, release, err := launch.Open(ctx, arg.Race, launch.Options{Streams: testcmd.StreamsOf(a), Env: os.Environ()})
	if err != nil {
		return err
	}
	defer release()
	outcome, err := confirm.Race(ctx, o, s, &arg.Race.Race)
	if err != nil {
		return err
	}
	if steps {
		for _, line := range outcome.Steps {
			fmt.Fprintln(a.Out, report.Printable(line))
		}
	}
	return printConfirmation(a, outcome)
}

// printConfirmation prints and records an outcome. A finding that is confirmed fails the command.
func printConfirmation(a *cli.App, outcome *confirm.Confirmation) error {
	heading := string(outcome.Verdict)
	if outcome.Server != "" {
		heading += " on kube-apiserver " + outcome.Server
	}
	if outcome.Quiet > 0 {
		heading += fmt.Sprintf("; each wait ended after %v without a change", outcome.Quiet)
		outcome.Evidence = append(outcome.Evidence, "times are those of the scenario's clock, which skips the rest of each wait")
	}
	printIndented(a, heading, outcome.Evidence)
	result := verdict.Passed
	switch outcome.Verdict {
	case confirm.Confirmed:
		result = verdict.Failed
	case confirm.Untried:
		result = verdict.NotStarted
	}
	a.Record.Set(verdict.Item{Kind: verdict.Finding, Name: "the replay on real servers"}, result, heading)
	return nil
}

func confirmSamples(a *cli.App, o *confirm.Options, discovery *pipeline.Options, steps bool) error {
	discovery.Search.Jobs = runtime.NumCPU()
	discovery.OnNotice = func(n render.Notice) {
		if a.Verbose || n.Topic == render.Program || n.Topic == render.Samples || n.Topic == render.Skipped || n.Topic == render.Warning {
			o.Notify(n)
		}
	}
	return confirm.Samples(context.Background(), o, discovery, func(s *confirm.SampleAgreement) {
		if steps && s.Trace != nil {
			_ = timeline.Print(a.Out, s.Trace, realTimeline(a)) // fails only if the output is closed
		}
		item := verdict.Item{Kind: verdict.Scenario, Name: s.Name}
		switch {
		case s.Untried != "":
			printIndented(a, s.Name+": "+string(confirm.Untried), []string{s.Untried})
			a.Record.Set(item, verdict.NotStarted, s.Untried)
		case len(s.Differences) == 0:
			printIndented(a, fmt.Sprintf("%s: no difference in %s", s.Name, render.Plural(s.Objects, "object")), nil)
			a.Record.Set(item, verdict.Passed, "")
		default:
			lines := s.Differences
			if len(s.Fakes) > 0 {
				lines = append(lines, "only the simulation has fakes for "+strings.Join(s.Fakes, ", ")+", which may explain this")
			}
			printIndented(a, fmt.Sprintf("%s: %s in %s", s.Name, render.Plural(len(s.Differences), "difference"), render.Plural(s.Objects, "object")), lines)
			a.Record.Set(item, verdict.Failed, "")
		}
	})
}

func realTimeline(a *cli.App) timeline.Options {
	return timeline.Options{Notes: true, Fields: true, Width: a.TableOptions(false).Width}
}

func printIndented(a *cli.App, heading string, lines []string) {
	fmt.Fprintf(a.Out, "\n%s\n", render.OnOneLine(heading))
	for _, text := range lines {
		fmt.Fprintln(a.Out, "  "+strings.ReplaceAll(report.Printable(strings.TrimSpace(text)), "\n", "\n  "))
	}
}
