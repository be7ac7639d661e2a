package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/tree"
	"github.com/vmreplay/vmreplay/sim/tree/operator"
)

// A trial is an operator that nobody wrote a line for.
type trial struct {
	choice operator.Choice
	keep   string
	budget int

	stopped func() bool // by a signal
	found   *operator.Operator
	begun   bool   // there was a run in which nothing went wrong
	looked  bool   // it is known which kinds the program looks at
	dir     string // of the files that are made for it
	tree    treeFlags
	worst   exit
	told    map[string]string // the first story of each finding, by its text

	causes map[string]string // the same, by the race

	unseen map[*operator.Sample]bool // at which the program does not look, or which is refused
	idle   map[*operator.Sample]bool // for which it does nothing

	missed []string    // what is told of others that did not answer
	shown  bool        // the whole file into which answers go
	last   *sim.Result // of an undisturbed run
	said   string      // the last that the operator logged where it did not look at an example

	reports outputs
	runs    []page.Run // what they show
}

// patience is how long after the last fault an operator may take: some look again after
// minutes only.
const patience = 5 * time.Minute

// latest is how late caches, requests and processes may be. After half a minute many
// controllers give up on their caches, and mean to.
const latest = 20 * time.Second

func (a *app) tryCommand() *cobra.Command {
	t := trial{unseen: map[*operator.Sample]bool{}, idle: map[*operator.Sample]bool{}, told: map[string]string{}, causes: map[string]string{}}
	c := &cobra.Command{
		Use:   "try [DIR] [-- ARGS]",
		Short: "search an operator's repository for races, with no line written",
		Long: `try looks into the repository of an operator: for its program, its installation
(config/default, a folder of manifests, or a Helm chart with its own values), its
CustomResourceDefinitions and an example of each kind, from samples, documentation or
tests. One that gets nowhere gives way to another one of its kind, and the Backup of a
Cluster has that Cluster beside it. Where there is none, the smallest object that the
schema allows is made up, and marked so. An operator without kinds of its own has
objects of Kubernetes' kinds for examples, with an annotation or a label that its code
knows. DIR can also be the folder of a Go module whose kinds lie beside it.

Of several Deployments the one counts that most likely runs the operator: see --main, and
--deployment where all run the same program. Arguments behind "--" are added to those that
it has there; those that the program does not know are left out. Others that run programs
of the repository, for webhooks or certificates, are started beside it. Files that its
Dockerfile copies out of the repository are where the image has them.

It builds the program as it is, and plays the life of each example: created, before or
after the Secrets and others that it names, changed, deleted, made again. One of those
Secrets changes, too, and the operator restarts once. Fields that could name a Secret or
ConfigMap, and are not in the example, are tried as well. Where the last release, by its
tag in git, showed another specification of an example, users have that: it is there when
the operator starts, and today's is applied over it. Shallow clones lack the tag.

Then it searches for an order of events that ends otherwise than the undisturbed runs
did, makes more objects than they needed, never comes to rest, keeps a deletion from its
end, or leaves an object saying that something is not found which is there: a few orders
of each kind's life at first, then as many as --budget says. Updates that the operator makes
again and again, and that change nothing, are told beside that, and fail no run.

The repository is only read. With --keep the files that were made for it stay: a
binding, the installation and stories that run, explore and gate take. With --report
html=FILE there is a page of all that was found, each with its reasons and a picture.

Its webhooks are called, for everybody's writes. Secrets and ConfigMaps that an example
names, and that nobody makes, are made up. An operator that sees one namespace only has
the examples there. What it asks of other systems is refused, or answered with nothing
where it gets further then, and listed with the lines that have a scenario answer. Its
workloads have pods, which become ready. It is alone: a flag that has it elect a leader is
off, as the lease would take half of each run. Features that are named like a kind are on,
schedules are due every minute, and examples that are templates are filled in. Objects of
other projects, whose kinds are defined in the modules that the operator is built with,
are there from the start, and own what they refer to.

Exit codes: 0 nothing was found, 1 something was, 2 bad input, 3 a run is
nondeterministic or hung.`,
		Example: `  vmreplay try
  vmreplay try ~/widget-operator --main cmd/manager --keep .vmreplay
  vmreplay try --kind ScheduledBackup
  vmreplay try -- --provider=fake`,
	}
	takesOperator(c, &t.choice, func(dir string) error { return a.try(&t, dir) })
	c.Flags().StringVar(&t.keep, "keep", "", "keep what was made for the operator in this folder")
	c.Flags().IntVar(&t.budget, "budget", 200, "how many orders of events are played of each story")
	t.reports.flags(c)
	a.volume(c.Flags(), "do not tell how far the search is", "")
	return c
}

// takesOperator has a command take the folder of an operator, flags for what the search gets wrong
// there, and behind "--" further arguments of its program.
func takesOperator(c *cobra.Command, choice *operator.Choice, run func(dir string) error) {
	c.RunE = func(c *cobra.Command, args []string) error {
		if dash := c.ArgsLenAtDash(); dash >= 0 {
			args, choice.Args = args[:dash], args[dash:]
		}
		if err := cobra.MaximumNArgs(1)(c, args); err != nil {
			return err
		}
		return run(strings.Join(args, ""))
	}
	f := c.Flags()
	f.StringVar(&choice.Main, "main", "", "the folder of the operator's program, where the guess is wrong; DIR can be that folder, too")
	f.StringSliceVar(&choice.Kinds, "kind", nil, "only examples of this kind; several with commas")
	f.StringVar(&choice.Deployment, "deployment", "", "the name of the Deployment or StatefulSet that runs it, where the guess is wrong")
}

func (a *app) try(t *trial, dir string) (err error) {
	if err := positive("--budget", t.budget); err != nil {
		return err
	}
	if err := t.reports.prepare(); err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return fmt.Errorf("%s: expected the folder of an operator's repository, found none", dir)
	}
	dir = t.choice.Of(dir)
	if _, err := project.Find(dir, packs.Simulator().Catalog()); err != nil { // every run reads it
		return err
	}
	fmt.Fprintln(a.out, "looking    into "+dir)
	if t.found, err = operator.Find(dir, t.choice); err != nil {
		return err
	}
	if t.found.Dir != dir {
		fmt.Fprintln(a.out, "looking    into "+t.found.Dir+", which has its kinds")
	}
	a.introduce(t.found)
	if t.dir = t.keep; t.dir == "" {
		if t.dir, err = os.MkdirTemp("", "vmreplay-try"); err != nil {
			return err
		}
		defer os.RemoveAll(t.dir)
	}
	if err := t.prepare(); err != nil {
		return err
	}
	fmt.Fprintln(a.out, "building   the operator as it is; the first time this takes minutes")
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends it at once
	t.stopped = func() bool { return ctx.Err() != nil }
	err = a.search(ctx, t)
	if ctx.Err() != nil { // what was found until then counts; a build that the signal ended, too, is no mistake
		err = nil
		fmt.Fprintln(a.out, "stopped    early, by a signal: that nothing else was found says little")
		t.worst = cmp.Or(t.worst, exitNoVerdict)
	}
	if err != nil {
		return err
	}
	if t.worst == exitOK {
		fmt.Fprintln(a.out, "done       nothing was found")
	}
	if t.keep != "" {
		fmt.Fprintf(a.out, "kept       in %s; to play it again:\n  vmreplay run %s%s\n", t.keep, filepath.Join(t.keep, "stories"), t.tree.line())
	}
	told, err := a.write(&t.reports, t.runs)
	told()
	if err == nil && t.worst != exitOK {
		return t.worst
	}
	return err
}

// undisturbed plays a story as it is, under several seeds, and learns from that what is
// needed, and what always is there in the end. It reports whether an order can be searched
// for that ends otherwise.
func (a *app) undisturbed(t *trial, story *operator.Story) (ok bool, err error) {
	if story.Like != nil {
		story.Ends, story.AtMost, story.Steady, story.Without = story.Like.Ends, story.Like.AtMost, story.Like.Steady, story.Like.Without
	}
	runs, err := a.calm(t, story, usual)
	if err != nil || runs == nil {
		return false, err
	}
	if t.overlook(a, story.Sample, runs[0]); t.unseen[story.Sample] {
		return false, nil
	}
	if story.Plain() {
		t.idle[story.Sample] = !operator.Acts(story.Sample, runs[0])
	}
	needed, fewer := check.Highest(story.Sample.Process(), runs, story.Every), false
	if !story.Slow {
		var others []*engine.Trace
		if others, needed, fewer, err = a.otherwise(t, story, needed); err != nil {
			return false, err
		}
		runs = append(runs, others...)
	}
	var steady []check.KeepsMaking
	if story.Every == 0 { // what a schedule makes comes and goes: there is no end that is always the same
		story.Ends = operator.Ends(story.Sample.Process(), runs)
	} else {
		steady = check.Steady(story.Sample.Process(), runs, story.Every)
	}
	story.Bind(needed, steady, packs.Simulator().Catalog().Kinds)
	fmt.Fprintf(a.out, "played     %s: %d steps, %s\n", story.Name, len(runs[0].Steps), comesOf(story))
	if story.Plain() {
		fmt.Fprint(a.out, inTrouble(story.Sample, runs[0]), t.inVain(story, runs[0]))
	}
	if fewer { // then it is wrong already
		runs, err := a.calm(t, story, usual)
		return runs != nil, err
	}
	_, err = t.write(story)
	return true, err
}

// overlook leaves out an example if a run says that the operator does not even ask for its kind,
// and with the first one all others of which that can be said: what has objects beside it may
// be asked for because of them.
func (t *trial) overlook(a *app, played *operator.Sample, run *engine.Trace) {
	var kinds []string
	for i := range t.found.Samples {
		s := &t.found.Samples[i]
		if (s == played || !t.looked && len(s.With) == 0) && !t.found.Minds(s, run) {
			t.unseen[s] = true
			kinds = append(kinds, s.GetKind())
		}
	}
	if t.looked = true; len(kinds) > 0 {
		fmt.Fprintf(a.out, "left out   %s: %s does not look at them; --main chooses another program, --deployment other arguments\n", strings.Join(kinds, ", "), t.found.Programs[0].Dir)
		if said := lastWords(run, operator.ProgramName); said != "" && said != t.said && t.unseen[played] { // it may wait for somebody
			t.said = said
			fmt.Fprintf(a.out, "  the last that it logged:\n%s\n", said)
		}
	}
}

// otherwise plays a story where answers take other times, and for as long as disturbed runs
// last: what differs then in the end is no mistake. It sets the bounds to what they are where
// the operator's caches are never behind its own writes: whatever else it makes, it makes by
// mistake. fewer says that it did so already.
func (a *app) otherwise(t *trial, story *operator.Story, most []check.Bound) (runs []*engine.Trace, needed []check.Bound, fewer bool, err error) {
	for _, seeds := range []uint64{1, 3} { // chance may have made fewer once
		if runs, err = a.calm(t, story, conditions{informed, seeds, patience, 0}); err != nil {
			return nil, nil, false, err
		}
		if needed, fewer = check.Instead(most, check.Highest(story.Sample.Process(), runs, story.Every)); !fewer {
			break
		}
	}
	slow, err := a.calm(t, story, conditions{engine.Latency{Request: 300 * time.Millisecond}, 1, patience, 0})
	return append(runs, slow...), needed, fewer, err
}

// conditions are those of undisturbed runs.
type conditions struct {
	latency engine.Latency
	seeds   uint64
	longer  time.Duration // than the story
	steps   int           // at most; 0 is the engine's limit
}

var (
	usual = conditions{seeds: 3}
	// informed has each answer to a write come after the news of it.
	informed = engine.Latency{Deliver: 2 * time.Millisecond, Answer: 5 * time.Millisecond}
)

// red is what there is of a run in which something fails. That is told when the story is played.
func (with conditions) red(r *sim.Result) []*engine.Trace {
	if with != once || r.Status != sim.Judged {
		return nil
	}
	return []*engine.Trace{r.Trace}
}

// calm makes runs of several seeds. It says why there are none, if that is the operator's
// usual life.
func (a *app) calm(t *trial, story *operator.Story, with conditions) ([]*engine.Trace, error) {
	path, err := t.write(story)
	if err != nil {
		return nil, err
	}
	chosen, err := (&selection{variant: all, customKinds: customKinds{of: t.found.Dir}}).choose(&t.tree, []string{path})
	if err != nil && t.stopped() { // a build that ends with the signal says nothing of the tree
		return nil, nil
	}
	if unbuilt, ok := errors.AsType[*tree.BuildError](err); ok {
		if !t.found.Leave(unbuilt.Tree) {
			return nil, err // which each other story would say, too
		}
		fmt.Fprintf(a.out, "left out   %s, which does not compile: %v\n", unbuilt.Tree, err)
		return a.again(t, story, with)
	}
	if err != nil {
		t.leaveOut(a, story, err)
		return nil, nil
	}
	defer chosen.close()
	c := chosen.cells[0]
	var runs []*engine.Trace
	for seed := range with.seeds {
		o := t.reports.options(c.options(seed + 1))
		o.Latency, o.Bound, o.Limits.Steps = with.latency, with.longer, with.steps
		var lacking lacks
		o.Definition = lacking.of(c)
		r := a.judge(c, o, 1)
		t.last = r
		if t.found.AnswerOn(r.Remarks) {
			return a.again(t, story, with)
		}
		if with != once { // what is chosen is played again
			t.miss(a, r.Remarks)
		}
		if added := t.found.Supply(story, r.Trace); len(added) > 0 {
			t.name(a, added)
			return a.again(t, story, with)
		}
		if t.forget(a, r) || t.leave(a, r) {
			return a.again(t, story, with)
		}
		for _, of := range operator.Awaited(r.Trace) {
			o.Definition(of)
		}
		if t.define(a, &lacking) {
			return a.again(t, story, with)
		}
		if r.Status == sim.Judged && !r.Red() {
			t.begun = true
			if seed == 0 && story.Slow { // the others are shown with what is found from them
				t.show(r)
			}
			runs = append(runs, r.Trace)
			continue
		}
		if with != usual {
			return with.red(r), nil
		}
		o.Exchanges = true // to tell where in the code it happens
		if goesOn, err := a.alarm(t, story, a.judge(c, o, 1), c.flags); err != nil || !goesOn {
			return nil, err
		}
		return a.calm(t, story, with)
	}
	return runs, nil
}

// lacks are the definitions that a run lacks: files of other projects, or else their Go types.
type lacks struct {
	files []string
	types []map[string]any
}

// of finds the definition of a kind, and the file that it is in.
func (l *lacks) of(c cell) func(schema.GroupResource) string {
	return func(kind schema.GroupResource) string {
		file := c.definition(kind)
		if file != "" {
			l.files = append(l.files, file)
		} else if declared := c.declared(kind); declared != nil {
			l.types = append(l.types, declared)
		}
		return file
	}
}

// define adds the kinds that a run lacked.
func (t *trial) define(a *app, lacking *lacks) (added bool) {
	if names := t.found.Define(lacking.files); names != "" {
		fmt.Fprintf(a.out, "added      %s\n", names)
		return true
	}
	names := t.found.Declare(lacking.types)
	if names != "" {
		fmt.Fprintf(a.out, "added      %s, by their Go types alone: nothing checks what they have\n", names)
	}
	return names != ""
}

// again makes the runs again with what was added.
func (a *app) again(t *trial, story *operator.Story, with conditions) ([]*engine.Trace, error) {
	if err := t.found.Write(t.dir); err != nil {
		return nil, err
	}
	return a.calm(t, story, with)
}

// alarm tells of a run that is red although nothing was disturbed. The story goes on if it can be
// judged by other checks. It fails if the operator does not even start: then no story has anything
// to say.
func (a *app) alarm(t *trial, story *operator.Story, r *sim.Result, flags string) (goesOn bool, err error) {
	t.show(r)
	wrong := map[string]string{}
	for _, c := range r.Checks {
		if !c.OK {
			if c.Name == check.TimelineHappens { // the user's doing
				wrong[c.Name] = c.Message
				continue
			}
			code := search.CodeAt(r.Trace, c.At, map[string]bool{story.Sample.Process(): true})
			wrong[c.Name] = strings.Join(append([]string{c.Message}, code.Tell()...), "\n")
		}
	}
	switch {
	case r.Status != sim.Judged:
		t.tell(a, story, string(r.Status), r.Detail, nil, "")
		t.worst = max(t.worst, exitNoVerdict)
		t.unseen[story.Sample] = t.unseen[story.Sample] || story.Plain() // it would hang again
		return false, nil
	case wrong[check.NoExit]+wrong[check.NoPanic] != "" && !operator.Looks(story.Sample, r.Trace):
		return false, t.noStart(cmp.Or(wrong[check.NoPanic], wrong[check.NoExit]), r.Trace)
	case wrong[check.TimelineHappens] != "" && (story.Edit || story.First || len(wrong) == 1): // the server or a webhook refuses what the user does
		t.leaveOut(a, story, wrong[check.TimelineHappens])
		return false, nil
	}
	for _, end := range []string{check.HotLoop, check.NoPanic} {
		if wrong[end] != "" {
			wrong = map[string]string{end: wrong[end]} // it ended the run before the others could hold
		}
	}
	if len(wrong) > 1 { // what did not happen is a consequence
		delete(wrong, check.TimelineHappens)
	}
	if wrong[operator.NoMore] != "" {
		wrong[operator.NoMore] += "\nWhere its caches are never behind its own writes, it makes no more than expected."
	}
	for _, name := range slices.Sorted(maps.Keys(wrong)) {
		t.tell(a, story, name, wrong[name], nil, fmt.Sprintf("vmreplay show %s --variant none%s", report.Quote(r.Story.Pos.File), flags))
	}
	t.worst = max(t.worst, exitFound)
	return story.Spare(slices.Sorted(maps.Keys(wrong))), nil
}

// leaveOut says why a story cannot be played. Without its object there are no others, either.
func (t *trial) leaveOut(a *app, story *operator.Story, why any) {
	fmt.Fprintf(a.out, "left out   %s: %v\n", story.Name, why)
	t.unseen[story.Sample] = t.unseen[story.Sample] || story.Plain()
}

func (t *trial) write(story *operator.Story) (path string, err error) {
	text, err := story.YAML()
	if err != nil {
		return "", err
	}
	name := "stories/" + story.Name + ".yaml"
	return filepath.Join(t.dir, filepath.FromSlash(name)), operator.Put(t.dir, name, text)
}
