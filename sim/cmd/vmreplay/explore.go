package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/search"
)

// Exit codes of explore and merge that mean something else than those of run.
const (
	exitNothing = exitOK         // nothing was found
	exitFound   = exitUnexpected // something was
)

// hunt is the flags of explore.
type hunt struct {
	variant string
	o       search.Options
	seed    uint64
	bound   time.Duration
	last    time.Duration // --for
	jobs    int
	shard   string
	dir     string
	format  string
	reports outputs
	tree    treeFlags
	// baseline is the file of the causes that are known.
	baseline string
	resume   bool
	more     bool // a search with a greater budget goes on from this one
	told     bool // whoever searches says himself how it went
	// journals are those of the scenarios so far; unfinished says that time or a signal ended a search.
	journals   map[string]*search.Journal
	unfinished bool
	// coverage is the folder for what was counted of the code.
	coverage string
	customKinds
}

const endless = 1_000_000_000 // the budget of a search that only time ends

const exploreHelp = `explore plays a scenario with faults: first with many of one sort, as when all that a
cache hears of a kind comes late, then with one at a time, then with a write that keeps
failing, with pairs, schedules of PCT, and random ones. It groups what fails by its
cause, shrinks one failure of each, and writes it as a scenario that replays without the
search. Where a fault takes the code to a request or a phase that no run had before, or
that of a source tree into a branch, the first pairs add a fault there.

After the last fault everything has to be right within --bound. What it
finds depends on the seed and the budget, and not on --jobs; a search that --for
ends depends on the machine too.

What it tries is what clusters do: events that come late or twice, watches that
break, requests that are slow, refused or lose their answer, processes that crash
or start on an old state, clocks that are off, leases that are stolen. "vmreplay
explain" lists these faults. What the story says under "sometimes" has to be true
in some order; the report names what never was.

With --baseline only causes fail the search that the file does not have. It lists
those that are known, each with a reason and an owner:

  apiVersion: vmreplay/v1alpha1
  kind: Baseline
  causes:
    - {id: 30037b77, scenario: live-migration, budget: 400, reason: issue 12, owner: ann}

Reports show a known cause as expected. One that is not found any more is called
gone, but only by a whole search with the entry's budget and depth (2000 and 2 if it
has none) or more; of shards, by "vmreplay merge".

Where the order that is written fails a check of the story, all runs that fail it are one cause.

With --out each finding is on disk as soon as it is made, and a search that was
interrupted, or killed, goes on with --resume.

With --shard every machine does its part of the schedules, and "vmreplay merge"
makes one report of theirs. The vmreplay of "make build-cover" takes --coverage.

With --tree it searches in your own source tree, as run takes it; --variant is a
set of patches there: all, none, only-X or without-X.

Exit codes: 0 nothing was found, 1 something was, 2 bad input, 3 a run is
nondeterministic or hung, or a signal ended the search before it found anything.`

func (a *app) exploreCommand() *cobra.Command {
	var h hunt
	c := &cobra.Command{
		Use:   "explore PATH...",
		Short: "search for the event orders that break a scenario",
		Long:  exploreHelp,
		Example: `  vmreplay explore scenarios/ovn/live-migration.yaml --variant none --out found
  vmreplay explore scenarios/ovn --variant wake --budget 40000 --jobs 2
  vmreplay explore scenarios/ovn --variant wake --shard 1/4 --format json > 1.json
  vmreplay explore scenarios --variant all --tree ~/portmover --package ./migration \
    --binding binding_test.go --patches 'patches/*.diff' --out found`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, paths []string) error {
			if h.last > 0 && !c.Flags().Changed("budget") {
				h.o.Budget = endless
			}
			return a.explore(&h, paths)
		},
	}
	f := c.Flags()
	f.StringVar(&h.variant, "variant", "", "the variant of the controller, if it has several, or the set of patches of a tree (default: all patches)")
	f.IntVar(&h.o.Budget, "budget", search.DefaultBudget, "how many schedules are played of each scenario, of all shards together")
	f.DurationVar(&h.last, "for", 0, "end the search of each scenario after this time; without --budget, only then")
	f.BoolVar(&h.o.First, "first", false, "end at the first schedule that fails, unless --baseline has its cause")
	f.IntVar(&h.o.Depth, "depth", search.DefaultDepth, "1: single faults; 2: pairs too; also the depth of PCT")
	f.Uint64Var(&h.seed, "seed", 1, "decides all that is random, in the search and in its runs")
	f.DurationVar(&h.bound, "bound", search.DefaultBound, "virtual time after the last fault within which all must be right")
	f.IntVar(&h.jobs, "jobs", runtime.NumCPU(), "how many processes play schedules, four a core at most; the findings are the same")
	f.StringVar(&h.shard, "shard", "1/1", "do the i-th of n equal parts of the work")
	f.StringVar(&h.dir, "out", "", "the folder for the scenarios that are found")
	f.StringVar(&h.baseline, "baseline", "", "a file of causes that are known: only others fail the search")
	f.BoolVar(&h.resume, "resume", false, "go on with the search that was interrupted, with the same flags; needs --out")
	h.reports.flags(c)
	h.tree.flags(f)
	h.kindFlags(f)
	f.StringVar(&h.coverage, "coverage", "", "an empty folder: tell which blocks of the code no schedule reached; needs the vmreplay of make build-cover")
	f.StringVar(&h.format, "format", "table", "table, json, summary (ten lines of Markdown) or sarif")
	a.volume(f, "do not tell how far the search is, nor which files it wrote", "")
	completeVariants(c)
	completeWords(c, "format", "table", "json", "summary", "sarif")
	takesScenarios(c)
	return c
}

// reportFormat is the way in which searches are reported.
func (a *app) reportFormat(name string) (func(io.Writer, []*search.Report) error, error) {
	return writer(name, formats[[]*search.Report]{
		"table":   a.searchTable,
		"sarif":   search.SARIF,
		"summary": search.Summary,
		"json":    func(w io.Writer, rs []*search.Report) error { return report.WriteJSON(w, rs) },
	})
}

func (a *app) searchTable(w io.Writer, rs []*search.Report) error {
	var b strings.Builder
	if err := search.Table(&b, rs); err != nil {
		return err
	}
	_, err := io.WriteString(w, report.Fit(b.String(), a.tableOptions(false).Width))
	return err
}

// workersPerCore bounds --jobs: each process costs memory and a second of its core
// before its first schedule, and more of them than cores play no faster.
const workersPerCore = 4

// check finds mistakes in the flags.
func (h *hunt) check() error {
	var err error
	h.o.Shard, h.o.Shards, err = parseShard(h.shard)
	if h.last < 0 {
		err = errors.Join(err, fmt.Errorf("--for: expected a duration of at least 0, found %s", h.last))
	}
	if h.bound <= 0 {
		err = errors.Join(err, fmt.Errorf("--bound: expected more than 0, found %s", h.bound))
	}
	err = errors.Join(err, positive("--budget", h.o.Budget), positive("--depth", h.o.Depth), positive("--jobs", h.jobs))
	h.jobs = min(h.jobs, h.o.Budget, workersPerCore*runtime.NumCPU())
	return err
}

// prepare finds, before hours are spent, what would keep the findings and the
// reports from being written.
func (h *hunt) prepare() error {
	if h.resume && h.dir == "" {
		return errors.New("--resume: expected --out with the folder of the search that was interrupted")
	}
	if h.baseline != "" {
		var err error
		if h.o.Baseline, err = search.ReadBaseline(h.baseline); err != nil {
			return err
		}
	}
	if h.dir != "" {
		if err := wholefile.CheckFolder(h.dir); err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	return h.reports.prepare()
}

func parseShard(s string) (i, n int, err error) {
	part, all, _ := strings.Cut(s, "/")
	i, err1 := strconv.Atoi(part)
	n, err2 := strconv.Atoi(all)
	if err1 != nil || err2 != nil || n < 1 || i < 1 || i > n {
		return 0, 0, fmt.Errorf("--shard: expected i/n with i from 1 to n, found %q", s)
	}
	return i, n, nil
}

// explore searches from one scenario after the other.
func (a *app) explore(h *hunt, paths []string) error {
	write, err := a.reportFormat(h.format)
	if err != nil {
		return err
	}
	if err := h.check(); err != nil {
		return err
	}
	if err := counted(h.coverage); err != nil {
		return err
	}
	starts, done, err := h.starts(paths)
	if err != nil {
		return err
	}
	defer done()
	if err := h.prepare(); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var reports []*search.Report
	var runs []page.Run
	var unwritten error
	for _, s := range starts {
		r, err := a.searchFrom(ctx, s, h)
		if r == nil {
			return err
		}
		unwritten = errors.Join(unwritten, err)
		reports = append(reports, r)
		if len(h.reports.set) > 0 {
			runs = append(runs, a.findingRuns(s, h, r)...)
		}
		if ctx.Err() != nil || (h.o.First && r.New() > 0) {
			break
		}
	}
	if h.baseline != "" {
		runs = newFirst(runs)
	}
	told, err := a.write(&h.reports, runs)
	unwritten = errors.Join(unwritten, err)
	code := conclude(a.out, reports, write)
	told()
	if code == nil && ctx.Err() != nil {
		fmt.Fprintln(a.err, "a signal ended the search early: that nothing was found says little")
		code = exit(exitNoVerdict)
	}
	if h.dir == "" && !a.quiet && slices.ContainsFunc(reports, func(r *search.Report) bool { return len(r.Findings) > 0 }) {
		fmt.Fprintln(a.err, "with --out DIR each finding becomes a scenario, and the command that repeats it is told")
	}
	h.unfinished = h.unfinished || ctx.Err() != nil // also between two scenarios
	// The report is out by now: what was searched for hours is not lost.
	if err := errors.Join(unwritten, h.closeJournals(), a.cover(h)); err != nil {
		return err
	}
	return code
}

// cover reports what was counted of the code, beside a report that programs read.
func (a *app) cover(h *hunt) error {
	switch {
	case h.coverage == "":
		return nil
	case h.format == "table":
		return writeCoverage(a.out, h.coverage)
	}
	return writeCoverage(a.err, h.coverage)
}

// conclude writes the reports and chooses the exit code.
func conclude(w io.Writer, reports []*search.Report, write func(io.Writer, []*search.Report) error) error {
	if err := write(w, reports); err != nil {
		return err
	}
	code := exitNothing
	for _, r := range reports {
		switch {
		case len(r.NoVerdict) > 0:
			code = exitNoVerdict
		case r.New() > 0 && code == exitNothing:
			code = exitFound
		}
	}
	if code == exitNothing {
		return nil
	}
	return exit(code)
}

// searchFrom searches from one scenario, and writes what it finds. If only that
// fails, there are a report and an error.
func (a *app) searchFrom(ctx context.Context, s start, h *hunt) (*search.Report, error) {
	setting := search.Setting{Story: s.story, Variant: h.variant, Seed: h.seed, Bound: h.bound, Tree: s.tree}
	if s.story.Seed != nil {
		setting.Seed = *s.story.Seed
	}
	player, err := search.NewPlayer(a.t, setting)
	if err != nil {
		return nil, err
	}
	runner, end, err := a.runner(h, player)
	if err != nil {
		return nil, err
	}
	defer end()
	if h.last > 0 {
		timed, cancel := context.WithTimeout(ctx, h.last)
		defer cancel()
		ctx = timed
	}
	meter := a.meter(s.story.Metadata.Name, h.last)
	o := h.o
	o.Fixtures = fixtures.FS
	o.Progress = meter.show
	if h.dir != "" {
		journal, err := h.openJournal(player)
		if err != nil {
			return nil, err
		}
		runner = journal.Runner(runner)
	}
	var unwritten error
	var hunted *search.Search
	o.Found = func(f *search.Finding) {
		if h.dir != "" && unwritten == nil { // a disk that is full is told once
			unwritten = hunted.Write(f, s.source, h.dir)
		}
	}
	hunted = search.NewSearch(player, runner, o)
	report, err := hunted.Do(ctx)
	meter.end(h.told)
	if err != nil {
		a.fail(err)
		return nil, exit(exitNoVerdict)
	}
	h.unfinished = h.unfinished || ctx.Err() != nil
	return report, unwritten
}

func (h *hunt) openJournal(p *search.Player) (*search.Journal, error) {
	name := p.Story.Metadata.Name + "-" + h.variant
	for h.journals[name] != nil { // two files may have scenarios of one name
		name += "+"
	}
	j, err := search.OpenJournal(filepath.Join(h.dir, "."+name+".journal"), p, h.resume)
	if err != nil {
		return nil, err
	}
	if h.journals == nil {
		h.journals = map[string]*search.Journal{}
	}
	h.journals[name] = j
	return j, nil
}

// closeJournals keeps all of them as long as one search is unfinished: whoever resumes that
// one needs the reports of the others too.
func (h *hunt) closeJournals() (err error) {
	for _, name := range slices.Sorted(maps.Keys(h.journals)) {
		err = cmp.Or(err, h.journals[name].Close(!h.unfinished && !h.more)) // a disk that is full is told once
	}
	return err
}

// runner plays the schedules of a search beside its player: in several processes,
// if it may. end is to be called when it is over.
func (a *app) runner(h *hunt, p *search.Player) (runner search.Runner, end func(), err error) {
	workers := h.jobs
	if h.jobs == 1 || p.Tree != nil { // the player has its tree's programs at hand, and begins at once
		runner = p.Runner()
		workers--
	}
	pool, err := search.NewPool(workers, p.Task(), func() (*exec.Cmd, error) {
		return workerCommand(h)
	})
	if err != nil {
		return nil, nil, err
	}
	runner = append(runner, pool.Runner()...)
	if h.coverage == "" {
		return runner, pool.Close, nil
	}
	return runner, func() {
		if err := pool.Finish(); err != nil {
			fmt.Fprintln(a.err, "a worker process has not told what it counted:", err)
		}
	}, nil
}
