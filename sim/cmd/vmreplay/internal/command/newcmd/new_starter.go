package newcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// ErrNoOperator means that the folder is not the repository of an operator.
var ErrNoOperator = errors.New("expected the repository of an operator, found no Go program with CRDs or samples")

// WriteStarter implements "vmreplay new scenario" in an operator's repository. It gets the operator running as Try does, stores
// the guesses that this took, writes a scenario for a kind that refers to everything else, and returns its path.
//
// If kind is "", it takes the first that the operator reads. A file without a folder goes to the project's scenarios.
func WriteStarter(ctx context.Context, o *pipeline.Options, file, kind string) (string, error) {
	p, err := openStarter(ctx, o, kind)
	if err != nil {
		return "", err
	}
	if filepath.Base(file) == file {
		file = filepath.Join(scenariofiles.ScenarioFolder(p.Subject.Project, p.Subject.Operator.Dir), file)
	}
	if err := cmp.Or(checkChoice(p, file, kind), checkFlags(ctx, p)); err != nil {
		p.Close()
		return "", err
	}
	if p, err = p.WithBestInstallation(0); err != nil {
		return "", err
	}
	defer p.Close()
	d := &draft{Pipeline: p, kind: p.Setups().Spelling(kind)}
	if err := cmp.Or(p.DoAll(d.probe), ctx.Err()); err != nil {
		return "", err
	}
	if d.attempt.Stage == guess.Exits {
		return "", fmt.Errorf("no scenario was written, because the operator does not start: %s", cmp.Or(p.Asker.Step(), d.attempt.Shortfall()[0]))
	}
	text, err := d.render(strings.TrimSuffix(filepath.Base(file), ".yaml"))
	if err != nil {
		return "", err
	}
	if err := wholefile.Folder(filepath.Dir(file)); err != nil {
		return "", err
	}
	if err := wholefile.Create(file, text); err != nil {
		return "", err
	}
	warnIfUnlisted(p, file)
	return file, d.store(o.Choice)
}

// warnIfUnlisted says how to make file one of the project's scenarios, unless it is one.
func warnIfUnlisted(p *pipeline.Pipeline, file string) {
	own, dir := p.Subject.Project, p.Subject.Operator.Dir
	if scenariofiles.Includes(slices.Concat(scenariofiles.ScenariosOf(own, dir), scenariofiles.SavedFindings(own)), file) {
		return
	}
	path := cmp.Or(own.Path, userfile.Relative(filepath.Join(dir, project.Name)))
	var entries, lines []string
	for _, entry := range append(slices.Clone(own.Scenarios), file) { // the file's folder may hold other YAML files
		entries = append(entries, strconv.Quote(run.SeenFrom(filepath.Dir(path), entry)))
	}
	if own.Path == "" {
		lines = []string{"apiVersion: " + scenario.APIVersion, "kind: Project"}
	}
	p.Log.Notify(render.Warning, "run and diff leave out "+file+" unless you name it; to include it, write in "+path+":",
		append(lines, "scenarios: ["+strings.Join(entries, ", ")+"]")...)
}

// openStarter discovers the operator. It holds back the notices until it is clear that there is one.
func openStarter(ctx context.Context, o *pipeline.Options, kind string) (*pipeline.Pipeline, error) {
	var held []render.Notice
	quiet := *o
	quiet.OnNotice = func(n render.Notice) {
		if n.Topic == render.Repository { // discovery starts over
			held = nil
		}
		held = append(held, n)
	}
	p, err := pipeline.OpenForSetups(ctx, &quiet, strings.Fields(kind))
	if errors.Is(err, discover.ErrNoProgram) {
		return nil, ErrNoOperator
	} else if err != nil {
		return nil, err
	}
	if bound := p.Subject.Tree == nil && len(p.Subject.Project.Trees) > 0; bound && kind == "" || len(p.Setups().Kinds()) == 0 {
		p.Close()
		return nil, ErrNoOperator
	}
	p.Log.OnNotice = o.OnNotice
	for _, n := range held {
		p.Log.Send(n)
	}
	return p, nil
}

// checkChoice reports bad input before the build takes its minutes.
func checkChoice(p *pipeline.Pipeline, file, kind string) error {
	if _, err := os.Lstat(file); err == nil {
		return fmt.Errorf("%s already exists: choose another name, or delete the file", file)
	}
	if kind != "" && p.Setups().Spelling(kind) == "" {
		return scenariofiles.UnknownValue("--kind", "kind", kind, p.Setups().Kinds())
	}
	return nil
}

// checkFlags refuses a program or an installation other than the stored one, with which all scenarios run.
func checkFlags(ctx context.Context, p *pipeline.Pipeline) error {
	o := *p.Options
	if !p.Subject.HasStoredChoices() || o.Choice.Main+o.Choice.Installation == "" {
		return nil
	}
	o.Choice, o.OnNotice = discover.Options{}, nil
	usual, err := pipeline.OpenForSetups(ctx, &o, nil)
	if err != nil {
		return err
	}
	defer usual.Close()
	if was, is := usual.Subject.Operator, p.Subject.Operator; was.Source != is.Source || was.Programs[0].Dir != is.Programs[0].Dir {
		return fmt.Errorf("%s has the guesses for the program %s, installed by %s, and all scenarios share them: delete that file to choose again",
			p.Subject.GuessesPath(), was.Programs[0].Dir, cmp.Or(was.Source, "nothing"))
	}
	return nil
}

// A draft is a kind and the run of its sample.
type draft struct {
	*pipeline.Pipeline
	kind    string
	attempt setup.Attempt
}

// probe is the task that gets the operator running, and says what still stands in the way.
func (d *draft) probe(t *loop.T) {
	setups := d.Setups()
	if d.kind == "" {
		first, _ := d.Chooser.InitialAttempt(t) // Settle returns the error
		d.kind = cmp.Or(first.Sample.GetKind(), setups.Kinds()[0])
	}
	own, sample := setups.Sample(d.kind), setups.Probe(d.kind)
	if own == nil {
		d.Log.Notifyf(render.Warning, "the repository has no valid %s, so fill in the spec in the scenario", d.kind)
	}
	if sample == nil {
		return
	}
	var err error
	if d.attempt, err = setups.Settle(t, sample); !t.Check(err) {
		return
	}
	switch a := &d.attempt; {
	case a.Stage == guess.Exits || own != nil && a.IsUnhandled(d.Subject.Operator):
		d.Asker.Insist(t, sample, a)
	case own != nil && !a.Ready():
		d.Asker.Ask(t, sample, a)
		d.Log.Notify(render.Warning, "the "+d.kind+" does not become ready; the scenario can change it, add objects and stubs under given, and set args and env under controllers", a.Shortfall()...)
	case own != nil && a.Failed > 0:
		d.Log.Notify(render.Warning, "creating the "+d.kind+" already fails these built-in checks: "+strings.Join(a.Result.Failed(), ", "))
	}
}

// store saves the guesses and the user's flags, so that every run and every revision starts from the same ones.
func (d *draft) store(flags discover.Options) error {
	if sample := d.Setups().Probe(d.kind); sample != nil && d.Setups().Recall(sample) { // other scenarios rely on that entry
		return nil
	}
	if o := d.Subject.Operator; o.Dir != userfile.RealPath(d.Options.Dir) { // later commands start in o.Dir, which may have more modules
		flags.Main = o.Programs[0].Dir
	}
	for _, g := range []setup.Guess{
		{Kind: setup.GuessedProgram, Value: flags.Main, Text: "the program " + flags.Main, Why: "with which a scenario was created"},
		{Kind: setup.GuessedInstallation, Value: flags.Installation, Text: "the installation " + flags.Installation, Why: "with which a scenario was created"},
	} {
		if g.Value != "" {
			g.Value = filepath.Clean(g.Value)
			d.Guesses.All = append(d.Guesses.All, g)
		}
	}
	d.Subject.Choice.Kinds = []string{d.kind} // the entries of other kinds stay
	return d.Chooser.Store(true)
}
