package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// coverageState is what a session keeps to say how much it exercised.
type coverageState struct {
	// ran holds the blocks of the runs whose failure would have been a finding.
	ran   coverage.Set
	kinds []*kindProgress
	// own reports that a scenario which the user wrote was searched.
	own bool
	// stubs would answer the operator's unanswered requests.
	stubs stubList

	// program is the source code of packages, the main packages of the operator and its companions.
	program  *coverage.Program
	packages []string
	report   *coverage.Report
}

// kindProgress is the furthest that the operator got with the creation of a kind's sample.
type kindProgress struct {
	name string
	coverage.Readiness
	// missed are the first scenarios in each of which the operator had a new unmet request.
	missed []*workload.Scenario
}

// maxMissed bounds the scenarios of a kind that are repeated to explain blockers.
const maxMissed = 3

// reached returns how many statements of the operator's reconcile code a run executed. r may be nil.
func (s *session) reached(r *sim.Result) int {
	if r == nil || len(r.Blocks) == 0 {
		return 0
	}
	return s.sourceCode().Reached(r.Blocks)
}

// ready reports whether a sample became ready in a run, or if its status does not say, whether the operator
// acted on it and its workloads became ready. run may be nil.
func (s *session) ready(sample *discover.Sample, run *engine.Trace) bool {
	return run != nil && s.readiness(sample, run).State.Exercised()
}

// readiness returns how far the operator got with a sample. The schema and the source code tell what
// its own phases mean.
func (s *session) readiness(sample *discover.Sample, run *engine.Trace) coverage.Readiness {
	found := diagnose.Readiness(sample, run)
	if found.State == coverage.Unreported {
		siblings := func(field, value string) []string {
			return slices.Concat(s.operator.StatusEnum(sample.GroupVersionKind().GroupKind(), field), s.sourceCode().DeclaredWith(value))
		}
		if why := diagnose.UnreachedPhase(sample, run, siblings); why != "" {
			return coverage.Readiness{State: coverage.NeverReady, Evidence: why}
		}
	}
	return found
}

// coverBlocks counts some blocks of statements as covered.
func (s *session) coverBlocks(blocks []uint64) {
	if s.coverage.ran == nil {
		s.coverage.ran = coverage.Set{}
	}
	s.coverage.ran.Add(blocks)
}

// cover adds a run without faults to the session's coverage. Only a sample's plain creation decides about its
// readiness: an object that is scaled to zero or deleted is ready without any work.
func (s *session) cover(sc *workload.Scenario, r *sim.Result) {
	if s.coverBlocks(r.Blocks); r.Status != sim.Judged {
		return
	}
	k := s.progressOf(sc.Sample.GetKind())
	if sc.Plain() {
		if now := s.readiness(sc.Sample, r.Trace); !k.State.Better(now.State) {
			k.Readiness = now
		}
	}
	for _, m := range diagnose.Misses(diagnose.Processes(s.operator), r) {
		if s.firstTime([2]any{k, m.Need}) && len(k.missed) < maxMissed && !slices.Contains(k.missed, sc) {
			k.missed = append(k.missed, sc)
		}
	}
}

func (s *session) progressOf(kind string) *kindProgress {
	c := &s.coverage
	i := slices.IndexFunc(c.kinds, func(k *kindProgress) bool { return k.name == kind })
	if i < 0 {
		i, c.kinds = len(c.kinds), append(c.kinds, &kindProgress{name: kind, Readiness: coverage.Readiness{State: coverage.NotRun}})
	}
	return c.kinds[i]
}

// sourceCode returns the source code of the operator and its companions. If that cannot be read, it warns and
// returns an empty program.
func (s *session) sourceCode() *coverage.Program {
	var packages []string
	for _, p := range s.programs("") {
		packages = append(packages, p.Package)
	}
	if c := &s.coverage; c.program == nil || !slices.Equal(c.packages, packages) {
		sources, err := s.readSources()
		if err != nil && !s.interrupted() {
			s.notifyf(Warning, "statements are not counted, because the source code cannot be read: %v", err)
		}
		c.program, c.packages = coverage.Load(sources), packages
	}
	return s.coverage.program
}

func (s *session) readSources() (sources []coverage.Source, _ error) {
	module := s.module()
	listed := map[string]bool{}
	for _, p := range s.programs("") {
		t := tree.Tree{Dir: s.operator.Dir, Package: p.Package, Flags: p.Flags, ModFile: s.selection().Trees.ModFile, Progress: s.BuildProgress}
		if listed[p.Package] {
			continue
		}
		listed[p.Package] = true
		files, err := plan.ReadSources(module, t)
		if err != nil {
			return nil, err
		}
		sources = append(sources, files...)
	}
	return sources, nil
}

// coverageReport returns what the session has exercised. It is called when all runs are over.
func (s *session) coverageReport() *coverage.Report {
	c := &s.coverage
	if c.report != nil {
		return c.report
	}
	for i := range s.operator.Samples {
		sample := &s.operator.Samples[i]
		if k := s.progressOf(sample.GetKind()); s.skipped[sample] && !k.State.Better(coverage.Idle) {
			k.Readiness = coverage.Readiness{State: coverage.NotRun, Evidence: "it was skipped"}
		}
	}
	var misses []coverage.Miss
	for _, k := range c.kinds {
		for _, sc := range k.missed {
			misses = append(misses, s.missesOf(sc)...)
		}
	}
	if len(s.Choice.Kinds) > 0 { // the other controllers were not asked for
		s.sourceCode().Narrow(c.ran)
	}
	c.report = s.sourceCode().Report(c.ran, misses)
	for _, k := range c.kinds {
		kind := coverage.Kind{Name: k.name, Readiness: k.Readiness}
		for _, h := range s.history.kinds {
			if h.plain.Sample.GetKind() == k.name && h.FieldsTried() >= kind.FieldsTried {
				kind.Fields, kind.FieldsTried = len(h.Fields), h.FieldsTried()
			}
		}
		c.report.Kinds = append(c.report.Kinds, kind)
	}
	return c.report
}

// missesOf repeats a scenario to learn where in its code the operator makes its unmet requests.
func (s *session) missesOf(sc *workload.Scenario) []coverage.Miss {
	if s.interrupted() {
		return nil
	}
	p, _, _ := s.planScenario(sc) // it has run before, and blockers are useful without misses too
	if p == nil {
		return nil
	}
	defer p.Close()
	c := &p.Cases[0]
	o := c.Options(1)
	o.Exchanges, o.Limits.Steps = true, maxProbeSteps
	return diagnose.Misses(diagnose.Processes(s.operator), sim.Run(s.Search.T, c.Scenario, c.Variant, o))
}
