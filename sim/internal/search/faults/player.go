package faults

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Setting holds the inputs that all runs of a search share.
type Setting struct {
	Scenario *run.LoadedScenario
	Variant  string
	// Seed determines the randomness within a run, so that generated names are the same in all
	// runs.
	Seed uint64
	// Bound is the time after the last fault and the last event within which the checks must hold.
	// Zero means DefaultBound.
	Bound time.Duration
	// AwaitsRetries lets a run pass that misses Bound only because a retry, which then repairs the state, is still due.
	// A run with a stall always does so, because the stall itself has let the back-off grow to minutes.
	AwaitsRetries bool
	// Reorders frees the order of the timeline events on different objects. It suits a generated scenario, whose order no
	// author has chosen.
	Reorders bool
	// Subjects, if set, are the controller implementations to run instead of the built-in ones.
	Subjects []run.RunnableController
	// Tree is set if the controllers are built from a source tree.
	Tree *Tree

	keeps func(*run.Result) bool // see Guided
}

// A Tree describes controllers that are built from a source tree. Their variants are patch sets.
type Tree struct {
	// Runner returns the runner for a patch set.
	Runner func(set string) (run.Runner, error)
	// Sets lists the patch sets for which a saved finding records verdicts.
	Sets []string
	// Models lists the patch sets in Sets that run a built-in model of the controller because no
	// source tree provides them.
	Models []string
	// Flags holds the extra flags, quoted for a shell, that a command needs to run the scenario.
	Flags string
	// Module is the directory that source positions are relative to.
	Module string
	// Test, if set, returns the go test command that runs a scenario. A Go test expects every check
	// to pass, so saved findings then have no verdicts.
	Test func(path string) string

	programs cause.ProcessSources // see SetPrograms
}

// SetPrograms says from which source each process of a tree is built. If there are several programs, a finding blames one of
// them, and its source positions are relative to the working directory, so that each path names its checkout.
func (t *Tree) SetPrograms(programs cause.ProcessSources) { t.programs = programs }

// A Simulator runs a case on a scenario, with the built-in controllers or the programs that it is given.
type Simulator = func(scenario *run.LoadedScenario, variant string, builtIn []run.RunnableController, programs run.Runner, c loop.Case) *run.Result

// A Player runs schedules one at a time in this process.
type Player struct {
	Setting
	simulate Simulator
	// task asks the loop for the player's runs. It is nil outside the loop, as on a worker, which makes the runs itself.
	task      *loop.T
	runner    run.Runner      // runs the controllers in child processes; nil if they run in this process
	underTest map[string]bool // the processes under test
	elects    map[string]bool // the processes that use leader election
	reference referenceRun
	missing   capability.MissingSet // what the binaries of the run without faults lack
	analyzer  *cause.Analyzer       // compares failing runs with the reference run
	lost      *finding.NoVerdict    // the last run that hung or was nondeterministic; shared with Players derived from this one
	seen      map[string]bool       // the coverage that was already reported
	ran       map[uint64]bool       // the blocks of statements that were already reported
	recurring map[int]bool          // the code branches that are known to run more than once per process; see runWarm
	met       map[engine.Point]bool // the decision points that were already looked up in seen
}

// A referenceRun is the run that others are compared with: the run without faults, or the passing
// run most similar to a failing one.
type referenceRun struct {
	// selected holds the points that the patterns of the scenario's own faults have selected, in any order.
	selected []string
	// untested names the checks whose premise the run lacks. A fault may supply it.
	untested []string

	faults   fault.Schedule
	outcome  *ScheduleOutcome
	steps    []engine.Step
	notes    []engine.Note
	hashes   []uint64       // one hash for each step
	index    map[string]int // the index of the step at each decision point
	ground   map[Ground]bool
	lastUser time.Duration   // the time of the last timeline event
	detailed *run.Result     // the same run with call stacks, recorded on demand
	cached   map[string]bool // see cachedKinds; computed on demand

	keys  map[queueKey]*check.Key // the work queues at the end
	order userOrder
}

// Open executes a scenario without added faults, and fails if that run hangs or is nondeterministic. Only the task t may
// use the player. If t is nil, the player makes its runs outside the loop.
func Open(t *loop.T, s Setting, simulate Simulator) (*Player, error) {
	return newPlayer(t, s, simulate, &finding.NoVerdict{})
}

func newPlayer(t *loop.T, s Setting, simulate Simulator, lost *finding.NoVerdict) (*Player, error) {
	if s.Bound == 0 {
		s.Bound = finding.DefaultBound
	}
	p := &Player{task: t, simulate: simulate, Setting: s, lost: lost, underTest: map[string]bool{}, elects: map[string]bool{}, seen: map[string]bool{}, met: map[engine.Point]bool{}, ran: map[uint64]bool{}, recurring: map[int]bool{}}
	for _, c := range s.Scenario.Controllers {
		p.underTest[c.Name], p.elects[c.Name] = true, c.Lease != ""
	}
	var err error
	if p.runner, err = p.runnerOf(s.Variant); err != nil {
		return nil, err
	}
	r := p.runWarm(nil)
	if r.Status != run.Judged {
		return nil, fmt.Errorf("%s, variant %s: the baseline run is %s: %s", s.Scenario.Metadata.Name, s.Variant, r.Status, r.Detail)
	}
	p.missing = state.MissingCapabilities(r.Trace)
	p.setReference(r, nil)
	return p, nil
}

// setReference makes r, which ran with the given faults, the reference run.
func (p *Player) setReference(r *run.Result, faults fault.Schedule) {
	w := referenceRun{faults: faults, steps: r.Trace.Steps, notes: r.Trace.Notes, index: map[string]int{}, ground: map[Ground]bool{}}
	for pattern := range r.Trace.Matches {
		w.selected = append(w.selected, run.ExactPoint(r.Trace, pattern))
	}
	for i := range w.steps {
		st := &w.steps[i]
		w.index[st.Point.String()] = i
		if st.Point.Process == engine.User {
			w.lastUser = st.At
		}
	}
	for _, c := range r.Checks {
		if c.Lacks != "" {
			w.untested = append(w.untested, c.Name)
		}
	}
	for g := range p.ground(r) {
		w.ground[g] = true
	}
	w.hashes, _ = orderHashes(r.Trace)
	w.keys = keysAtEnd(p.Scenario, r.Trace)
	w.order = userOrderOf(&p.Setting, r, p.underTest)
	p.reference = w
	p.analyzer = cause.New(r, faults).Among(p.programs())
	p.reference.outcome = p.outcome(r, faults)
}

// PlayOne runs one schedule.
func (p *Player) PlayOne(s fault.Schedule) *ScheduleOutcome {
	r := p.runWarm(s)
	o := p.outcome(r, s)
	if len(s) == 1 && r.Status == run.Judged && !o.Red { // only single faults that pass are later combined into pairs
		o.Lacks = p.missingSteps(r.Trace)
	}
	return o
}

func (p *Player) run(s fault.Schedule) *run.Result { return p.replay(s, false) }

func (p *Player) replay(s fault.Schedule, exchanges bool) *run.Result {
	c := loop.Case{Schedule: s, Stacks: exchanges}
	r := p.execute(c)
	awaitsRetries := p.AwaitsRetries || slices.ContainsFunc(s, fault.IsStall)
	if awaitsRetries && len(s) > 0 {
		r = p.awaitRetries(r, c)
	}
	if r.Status != run.Judged && r.Status != run.Aborted {
		*p.lost = finding.NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: s}
	}
	return r
}

// execute runs a case with the player's scenario and bound. The seed of the case is added to the player's.
func (p *Player) execute(c loop.Case) *run.Result {
	c.Seed, c.Extra = p.Seed+c.Seed, p.Bound
	c.World = loop.FixedWorld(func(c loop.Case) loop.CaseResult {
		return loop.CaseResult{Result: p.simulate(p.Scenario, p.Variant, p.Subjects, p.runner, c)}
	})
	if p.task == nil {
		return c.World.Load(c)().Result
	}
	r := p.task.One(c).Result
	r.Scenario = p.Scenario // a case that has not run has none
	return r
}

// detailedReference returns the reference run with its requests and call stacks.
func (p *Player) detailedReference() *run.Result {
	if p.reference.detailed == nil || p.reference.detailed.Status == run.Aborted {
		p.reference.detailed = p.replay(p.reference.faults, true)
	}
	return p.reference.detailed
}

// runnerOf returns the runner for a variant, or nil if its controllers run in this process.
func (s *Setting) runnerOf(variant string) (run.Runner, error) {
	if s.Tree == nil {
		return nil, nil
	}
	return s.Tree.Runner(variant)
}

// flags returns Tree.Flags, or "" if the controllers are not built from a source tree.
func (s *Setting) flags() string {
	if s.Tree == nil {
		return ""
	}
	return s.Tree.Flags
}

// module returns the directory that the source positions of findings are relative to, or "" if the controllers are not
// built from a source tree.
func (s *Setting) module() string {
	switch {
	case s.Tree == nil:
		return ""
	case s.Tree.programs.AreSeveral():
		return "."
	}
	return s.Tree.Module
}

// programs returns what SetPrograms has set, or nil.
func (s *Setting) programs() cause.ProcessSources {
	if s.Tree == nil {
		return nil
	}
	return s.Tree.programs
}

// test returns the go test command that runs a scenario, or "" if there is none.
func (s *Setting) test(path string) string {
	if s.Tree == nil || s.Tree.Test == nil {
		return ""
	}
	return s.Tree.Test(path)
}

// outcome extracts what a search needs from the result of the run of a schedule.
func (p *Player) outcome(r *run.Result, s fault.Schedule) *ScheduleOutcome {
	o := &ScheduleOutcome{Status: string(r.Status), Detail: r.Detail, Hash: r.Trace.Hash}
	if r.Status != run.Judged {
		return o
	}
	var m []uint64
	m, o.Order = orderHashes(r.Trace)
	o.Rejoins = len(p.reference.hashes) - commonTail(m, p.reference.hashes)
	o.Reach = p.reach(r)
	o.Extra, o.Leads = p.extra(r.Trace), p.leads(r)
	failed := p.analyzer.Violations(r)
	o.Unplayed = len(failed) == 0 && slices.ContainsFunc(r.Failed(), func(c string) bool { return c != check.ScheduleApplies })
	o.Unapplied = r.Unapplied
	o.Red = len(failed) > 0
	if o.Red && provesNothing(p, r, s) {
		o.Red = false
		o.Unplayed = true
	}
	if o.Red {
		o.Cause, o.message = p.analyzer.Cause(r), p.analyzer.FirstFailed(r).Message
		isViolated := func(c check.Result) bool { return !c.Vacuous && slices.Contains(failed, c.Name) }
		o.IsVacuous = !slices.ContainsFunc(r.Checks, isViolated)
		o.strays = p.keeps != nil && !p.keeps(r)
	}
	return o
}

// provesNothing reports whether the failing run of a schedule has left what the scenario describes, so that sound code could fail
// too. A built-in check, such as that for panics, holds in every order of the timeline.
func provesNothing(p *Player, r *run.Result, s fault.Schedule) bool {
	failed := p.analyzer.FirstFailed(r)
	if p.analyzer.FailsAnyway(failed.Name) {
		return false
	}
	if !cause.IsBuiltIn(failed.Name) && p.reference.order.isBroken(r, failed.At) {
		return true
	}
	return slices.ContainsFunc(s, func(f engine.Fault) bool { return fault.IsStall(f) && stallExplains(f, r, failed, p.underTest) })
}

// orderHashes returns a hash of each step and of the whole run, ignoring times and
// resourceVersions. Runs with equal hashes made the same decisions in the same order.
func orderHashes(t *engine.Trace) (steps []uint64, order uint64) {
	var identity []byte
	all := fnv.New64a()
	for i := range t.Steps {
		identity = t.Steps[i].Identity(identity[:0])
		one := fnv.New64a()
		one.Write(identity)
		all.Write(identity)
		steps = append(steps, one.Sum64())
	}
	return steps, all.Sum64()
}

// commonTail returns how many steps at the end of two runs are equal.
func commonTail(a, b []uint64) int {
	n := 0
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}
