package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/flake"
)

const reproduceHelp = `reproduce searches for a run that fails as a bug report says. REPORT is the text of an issue as
it was pasted, or a log; further files may hold logs, manifests and the output of kubectl get
-o yaml. "-" is standard input. The values of Secrets and tokens are replaced as they are
read. The operator gets the report's manifests, so it may start no program, such as git or
helm, without --allow-programs.

Each log line is matched to the call in the source that logs it. The search then prefers the
histories and schedules that pass more of those lines. It starts from the report's manifests
or the repository's samples, as try does, or from the scenarios of --scenario, as explore does.
Arguments after "--" are passed to the operator. See docs/guides/reproduce.md.

If REPORT is a CI log or a JUnit file in which a Go test or a Ginkgo spec fails, reproduce
simulates that test, with or without envtest, and searches it for the same failure. Arguments
after "--" are then flags of go test.

Exit codes: 0 not reproduced, or the run recovers, 1 reproduced, 2 bad input, 3 a run hung or
was nondeterministic, no run came to its end, the test cannot be searched, or a signal stopped
the search.`

// reproduceOptions are the flags of reproduce that try does not have.
type reproduceOptions struct {
	*pipeline.Options
	directed.LogQuery
	format    string
	scenarios []string
	flake     flake.Options
	date      string
}

func reproduceCommand(a *cli.App) *cobra.Command {
	o := &reproduceOptions{Options: tryOptions(a)}
	c := &cobra.Command{
		Use:   "reproduce REPORT [FILE...] [-- ARGS]",
		Short: "find a run that fails as a bug report or a CI log says",
		Long:  reproduceHelp,
		Example: `  vmreplay reproduce issue.md --save
  vmreplay reproduce ci.log --for 2m --save
  vmreplay reproduce operator.log manifest.yaml --symptom 'testrun("default/load").status.stage == "initialized"'
  vmreplay reproduce issue.md --scenario scenarios/migration.yaml --tree . --package ./pkg/controller --binding binding_test.go`,
	}
	discoveryFlags(c.Flags(), o.Options)
	c.RunE = func(c *cobra.Command, args []string) error {
		o.Command = commandLine(c, args)
		if dash := c.ArgsLenAtDash(); dash >= 0 {
			args, o.Choice.Args = args[:dash], args[dash:]
		}
		if len(args) == 0 {
			return errors.New("expected the file of a bug report, found none: save the issue's text, and run vmreplay reproduce FILE")
		}
		return reproduceInput(a, c, o, args)
	}
	a.SearchFlags(c, o.Search, directed.DefaultBudget, &o.format)
	a.TreeFlags(c, &o.Search.Selection)
	f := c.Flags()
	a.SourceFlags(f, &o.Search.Selection.CodeSource)
	f.StringVar(&o.Dir, "dir", "", "the operator's folder (default: the working directory)")
	f.StringVar(&o.Keep, "keep", "", "save the finding and the generated scenarios in this folder")
	f.StringArrayVar(&o.scenarios, "scenario", nil, "a scenario to start from, instead of the samples: a file, a folder or a name, as for run; may be repeated")
	f.StringVar(&o.Search.Selection.Variant, "variant", "", "with --scenario: "+cli.OneVariantUsage)
	f.StringVar(&o.Symptom, "symptom", "", "a CEL `condition` that is true at the end of a run that shows the bug")
	f.BoolVar(&o.FromDump, "from-dump", false, "start from the report's live objects, instead of searching for a run that ends with them")
	f.BoolVar(&o.All, "all", false, "use the whole budget, and report every bug that logs the lines, not only the first")
	cli.ConsentFlag(f, "let the operator start programs, such as git or helm, although values of the report may reach them; where the system cannot isolate programs, they run on the host")
	f.Uint64Var(&o.Search.Seed, "seed", 1, cli.SeedUsage)
	f.Bool("operator", false, "search for the lines that the operator has logged, although the report has the output of tests")
	f.StringVar(&o.flake.Name, "test", "", "for a test's log: take the first failed test whose name contains this `text`; if the log lacks the name, the test's name")
	cli.SaveFlag(c, o.Search)
	f.Lookup("save").Usage += "; for a test's log, in the package's testdata, where vmreplay test replays it"
	f.StringVar(&o.date, "date", "today", "for a test's log: the time at which the suite's clock starts, as for vmreplay test")
	f.Lookup("jobs").Usage = "for a test's log: the number of parallel runs"
	f.Lookup("package").Usage += "; for a test's log, that of the test"
	f.Lookup("budget").Usage = "the number of histories and schedules to run"
	f.Lookup("for").Usage = "stop after this time, not counting the build; without --budget, search until then"
	a.VerbosityFlags(f, "do not print progress or the names of written files", cli.VerboseOperator)
	cmdline.CompleteVariants(c)
	return c
}

// commandLine returns a command that repeats this one, without the flags that only affect its output.
func commandLine(c *cobra.Command, args []string) string {
	var after []string
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		args, after = args[:dash], append([]string{"--"}, args[dash:]...)
	}
	words := slices.Clone(args)
	c.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains([]string{"format", "report", "out", "keep", "save", "quiet", "verbose"}, f.Name) {
			return
		}
		values := []string{f.Value.String()}
		if list, is := f.Value.(pflag.SliceValue); is {
			values = list.GetSlice()
		}
		for _, value := range values {
			words = append(words, "--"+f.Name+"="+value)
		}
	})
	return c.CommandPath() + scenariofiles.ShellArgs(append(words, after...))
}

func reproduceInput(a *cli.App, c *cobra.Command, o *reproduceOptions, files []string) error {
	in := &bugreport.ReportFiles{Paths: files, Options: bugreport.Options{Stdin: os.Stdin}}
	in.NeedsText = o.Symptom == "" // a symptom alone can direct a search
	defer in.Close()
	if choice, err := chooseFlake(a, c, o, in); err != nil {
		return err
	} else if choice != nil {
		o.flake.Save = o.Search.Saves
		return reproduceFlake(a, c, o, choice)
	}
	if i := slices.IndexFunc(onlyForTests, c.Flags().Changed); i >= 0 {
		return fmt.Errorf("--%s applies only to the log of a failed test, and the input was read as a bug report: pass the whole log of the test, or leave the flag out", onlyForTests[i])
	}
	return reproduceReport(a, c, o, in)
}

func reproduceReport(a *cli.App, c *cobra.Command, o *reproduceOptions, in *bugreport.ReportFiles) error {
	if !isolation.HasConsent() {
		o.Search.Selection.Trees.Isolation.Programs = isolation.Refused
	}
	write, err := prepareTry(a, c, o.Options, o.format)
	if err != nil {
		return err
	}
	o.Search.Layout.FoldMinor = false // the user has asked for this finding
	if err := o.chooseScenarios(c); err != nil {
		return err
	}
	if len(o.scenarios) > 0 {
		if err := cli.ChooseFolder(o.Search); err != nil {
			return err
		}
	}
	if o.Report == nil {
		in.Progress = readProgress(a)
		if o.Report, err = in.Report(); err != nil {
			return err
		}
	}
	if len(o.scenarios) > 0 {
		chosen, err := startsOf(a, c, o)
		if err != nil {
			return err
		}
		defer chosen.Close()
		o.scenarios = chosen.Paths
	}
	a.HideRuns(o.Options)
	o.OnSection = func(s render.Section) { a.Screen.Print(report.Fit(report.Printable(s.String()), a.Layout().Width)) }
	done := o.meterFromFirstRun()
	ctx, stop := a.UntilSignal()
	defer stop()
	o.Search.Selection.Trees.Context = ctx
	result, err := o.run(ctx, in.Paths[0])
	if done(); err != nil {
		return a.SearchError(err)
	}
	for i := range result.Summary.Findings {
		if len(o.scenarios) > 0 { // try has announced its finding
			o.OnFinding(result.Summary.Findings[i].Render(o.Search.Layout))
		}
	}
	if o.format == "json" {
		write = func(w io.Writer, r *explore.SessionResult) error {
			return report.WriteJSON(w, struct {
				directed.Reproduction
				explore.JSONOutcome
				Reports []*finding.Report `json:"reports"`
			}{result.Outcome, r.Outcome, r.Reports})
		}
	}
	return a.ConcludeOnScreen(o.Search, result.SessionResult, ctx.Err() != nil, write)
}

// startsOf finds and prepares the scenarios of --scenario as run does. The caller must close the result.
func startsOf(a *cli.App, c *cobra.Command, o *reproduceOptions) (*autoproject.Checkout, error) {
	if _, err := saved.Scenarios.ResolveAll(o.scenarios); err != nil { // the search would replace the files of a cached finding
		return nil, err
	}
	chosen, err := scenariosOf(a, c, &o.Search.Selection, o.scenarios, runScenarios)
	if err != nil {
		return nil, err
	}
	if chosen.Paths, err = scenarioFiles(a, &o.Search.Selection, chosen.Paths); err != nil {
		chosen.Close()
		return nil, err
	}
	return chosen, nil
}

// chooseScenarios decides between written scenarios and the samples. A project whose trees all have bindings has
// only the former.
func (o *reproduceOptions) chooseScenarios(c *cobra.Command) error {
	p, err := scenariofiles.Project(".")
	if err != nil {
		return err
	}
	bound := len(p.Trees) > 0 && !slices.ContainsFunc(p.Trees, func(t project.Tree) bool { return t.Main != nil })
	if len(o.scenarios) == 0 && o.Dir == "" && bound {
		o.scenarios = p.Scenarios
	}
	others, problem := []string{"dir", "keep", "main", "kind", "rbac", "installation", "deployment"}, "does not apply to written scenarios: leave it out"
	if len(o.scenarios) == 0 {
		others, problem = []string{"tree", "trees", "package", "binding", "patches", "as", "real", "variant", "crds"}, "needs a scenario to start from: add --scenario PATH"
	} else if len(o.Choice.Args) > 0 {
		return errors.New(`arguments after "--" do not apply to written scenarios: give them under controllers in the scenario`)
	}
	if i := slices.IndexFunc(others, c.Flags().Changed); i >= 0 {
		return fmt.Errorf("--%s %s", others[i], problem)
	}
	return nil
}

// meterFromFirstRun shows the progress of the whole search, without the time of the build. done ends the display.
func (o *reproduceOptions) meterFromFirstRun() (done func()) {
	meter := o.Search.Meter
	show, end := func(faults.SearchProgress) {}, func() {}
	o.Budget, o.Search.Meter = o.Search.Options.Budget, nil
	o.OnProgress = func(p faults.SearchProgress) {
		if p.Done == 1 {
			show, end = meter("search", o.Search.For)
		}
		show(p)
	}
	return func() { end() }
}

func (o *reproduceOptions) run(ctx context.Context, file string) (*command.ReproduceResult, error) {
	if len(o.scenarios) == 0 {
		o.Search.Histories = campaign.HistoriesByBudget
		return command.Reproduce(ctx, o.Options, &o.LogQuery, file)
	}
	o.Search.Bound, o.Search.Options.Regression, o.Search.Options.ByMistake = finding.DefaultBound, true, true
	return command.ReproduceFromScenarios(ctx, o.Search, o.scenarios, &o.LogQuery)
}

// progressStep is how much of a large log is read between two lines of progress.
const progressStep = 32 << 20

// readProgress returns the function that shows how much of a report has been read.
func readProgress(a *cli.App) func(read, total int64) {
	var shown int64
	return func(read, total int64) {
		if a.Quiet || read < shown+progressStep {
			return
		}
		text := fmt.Sprintf("%d MB", read>>20)
		if shown = read; total > 0 {
			text += fmt.Sprintf(" of %d", total>>20)
		}
		fmt.Fprint(a.Err, render.Section{Label: "reading", Text: text})
	}
}
