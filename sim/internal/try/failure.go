package try

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/healing"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// faultFreeFailure handles a generated scenario that fails without any fault. retry reports that the
// failing checks were removed, so that the scenario can be searched with the others. It returns an
// error if the operator does not even start.
func (s *session) faultFreeFailure(sc *workload.Scenario, r *sim.Result, heals func(check string) healing.Healing) (retry bool, _ error) {
	about := s.newReport(sc)
	if r.Status != sim.Judged {
		s.inconclusive(about, r)
		s.skipped[sc.Sample] = s.skipped[sc.Sample] || sc.Plain() // its other scenarios would hang too
		return false, nil
	}
	failed := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK })
	named := func(names ...string) int {
		return slices.IndexFunc(failed, func(c check.Result) bool { return slices.Contains(names, c.Name) })
	}
	if i := named(check.NoPanic, check.NoExit); i >= 0 && !diagnose.RequestsKind(sc.Sample, r.Trace) {
		return false, s.startError(failed[i].Message, r.Trace)
	}
	if i := named(check.TimelineHappens); i >= 0 && (workload.EndsWith[workload.Edit](sc) || sc.SampleFirst || len(r.Failed()) == 1) { // the server or a webhook rejects the user's change
		s.skip(sc, failed[i].Message)
		return false, nil
	}
	var names []string
	known := true
	for _, c := range primary(failed) {
		if k := s.historiesOf(sc); k != nil {
			k.Reported(&c)
		}
		names = append(names, c.Name)
		if s.replacedByUser(sc) {
			continue
		}
		f := faultFreeFinding(r, &c, sc.Sample.Process())
		if c.Name == oracle.SameEnd && sc.Like != nil {
			if blamed, err := s.blameBaseline(sc.Like, about, f); err != nil {
				return false, err
			} else if blamed {
				continue
			}
			if passing, _ := s.runDetailed(sc.Like); passing != nil && !passing.Red() {
				diagnoseFailure(f, rootcause.Failure{Check: &c, Passing: passing})
			}
		}
		if f.Story, f.Notes, f.Healing = triggerOf(sc), s.guessNotes(sc, r), heals(c.Name); len(f.Story) == 0 {
			f.Story = append(f.Story, sc.Script().Story...) // without a fault, the user's actions are the trigger
		}
		if c.Name == oracle.NoMoreThanNeeded {
			f.Why = append([]string{"With a cache that never lags behind its own writes, the operator stays within this bound."}, f.Why...)
		}
		if err := s.collect(about, f, func(string) ([]byte, error) { return standalone(r, about.SavedName(f)) }, nil); err != nil {
			return false, err
		}
		s.findings.failedAsWritten(about, f, s.pageRuns(r))
		known = known && f.Known != nil
	}
	retry = sc.SkipChecks(names)
	s.findings.blocked = s.findings.blocked || !retry && !known
	return retry, nil
}

// primary returns the failed checks without those that merely follow from another, one per name.
func primary(failed []check.Result) []check.Result {
	for _, fatal := range []string{check.HotLoop, check.NoPanic, check.NoForbidden} { // these keep other checks from passing
		if i := slices.IndexFunc(failed, func(c check.Result) bool { return c.Name == fatal }); i >= 0 {
			return failed[i : i+1]
		}
	}
	slices.SortStableFunc(failed, func(a, b check.Result) int { return strings.Compare(a.Name, b.Name) })
	failed = slices.CompactFunc(failed, func(a, b check.Result) bool { return a.Name == b.Name })
	if len(failed) > 1 {
		return slices.DeleteFunc(failed, func(c check.Result) bool { return c.Name == check.TimelineHappens })
	}
	return failed
}

// healingOf returns a function that finds out how long the failure of a check lasts in a run.
func (s *session) healingOf(c *plan.Case, o sim.Options) func(check string) healing.Healing {
	return func(name string) healing.Healing {
		if !healing.Applies(c.Scenario, name) {
			return healing.Healing{}
		}
		return healing.Of(func(o sim.Options) *sim.Result { return sim.Run(s.Search.T, c.Scenario, c.Variant, o) }, o, name)
	}
}

// faultFreeFinding describes a check that fails in a scenario as it is written.
func faultFreeFinding(r *sim.Result, c *check.Result, processes ...string) *search.Finding {
	f := &search.Finding{
		Cause: search.FaultFreeCause(c), Runs: 1, Message: withoutHarness(c.Message), Until: r.Story.Until.String(),
		Schedule: fault.Schedule{}, Story: []string{}, Why: []string{}, Code: search.Code{},
	}
	f.Account, f.Diagnosis = search.AccountOf(r, c), &search.Diagnosis{Run: r}
	diagnoseFailure(f, rootcause.Failure{Check: c})
	if c.Name != check.TimelineHappens { // otherwise the user's action failed, not the operator's code
		under := map[string]bool{}
		for _, p := range processes {
			under[p] = true
		}
		if f.Code = append(f.Code, rootcause.CodeOfViolation(r.Trace, r.Violations, c.Name, under)...); len(f.Code) == 0 {
			f.Code = append(f.Code, search.CodeAt(r.Trace, c.At, under)...)
		}
		f.Why = append(f.Why, f.Code.Tell()...)
	}
	return f
}

// triggerOf describes what is special about a generated scenario.
func triggerOf(sc *workload.Scenario) []string {
	kind := sc.Sample.GetKind()
	switch {
	case sc.Generated:
		return append([]string{}, sc.Script().Story...)
	case sc.Slow:
		return []string{"the API server is overloaded: each request takes a second"}
	case sc.SampleFirst:
		return []string{"the " + kind + " is created before the objects that it refers to"}
	case sc.Previous != nil:
		return []string{"the " + kind + " exists as in release " + sc.Previous.Release + ", and the current sample is applied over it after two minutes"}
	case sc.Like != nil && sc.Sample.Process() == discover.ProgramName:
		return []string{"the operator restarts once"}
	case sc.Like != nil:
		return []string{sc.Sample.Process() + " restarts once"}
	}
	return []string{}
}

// standalone returns the scenario of a run under a new name, with its seed and without fixtures.
func standalone(r *sim.Result, name string) ([]byte, error) {
	text, err := os.ReadFile(r.Story.Pos.File)
	if err != nil {
		return nil, err
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, err
	}
	inlineFixtures(doc, r.Story)
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", name, "")
	yamledit.Set(doc.Root, "seed", r.Seed, "until")
	return doc.Bytes()
}

// inlineFixtures writes the objects of a scenario's fixtures into its text.
func inlineFixtures(doc *yamledit.Document, loaded *sim.Story) {
	var objects []map[string]any
	for _, o := range loaded.Given.Objects {
		objects = append(objects, o.Content)
	}
	given := yamledit.Field(doc.Root, "given")
	yamledit.Delete(given, "fixtures")
	yamledit.Set(given, "objects", objects, "")
}

// inconclusive records a run without faults that hung or was nondeterministic. It ignores one that was aborted.
func (s *session) inconclusive(about *search.Report, r *sim.Result) {
	if r.Status == world.Aborted {
		return
	}
	e := s.findings.entry(about)
	n := search.NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: fault.Schedule{}}
	e.report.NoVerdict, e.runs = append(e.report.NoVerdict, n), s.pageRuns(r)
	s.announceInconclusive(about, &n)
}

func (s *session) announceInconclusive(r *search.Report, n *search.NoVerdict) {
	what, _, _ := strings.Cut(rootcause.Normalize(n.Detail), "\n")
	if s.firstTime([2]string{n.Status, strings.Join(strings.FieldsFunc(what, func(r rune) bool { return !unicode.IsLetter(r) }), " ")}) {
		s.OnFinding(r.NoVerdictText(n))
	}
}

// startError explains why the operator exits before it reads any sample, and where to fix that.
func (s *session) startError(message string, run *engine.Trace) error {
	lines := strings.Split(withoutHarness(message), "\n")
	for _, line := range lastLogLines(run, discover.ProgramName) {
		lines = append(lines, "  "+line)
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" })
	advice := "Add the missing args, env or mounts to the Deployment in " + s.operator.Source + "."
	switch {
	case s.tree != nil:
		advice = "Add the missing args, env or files to its Deployment, or to the tree " + s.tree.Name + " in " + s.project.Path + "."
	case s.operator.Source == "":
		advice = "The repository has no Deployment from which args, env and mounts could be taken."
	}
	if s.unanswered {
		advice = "The systems that did not answer are listed above. " + advice
	}
	return fmt.Errorf("the operator does not start: %s\n%s --deployment selects another Deployment, and arguments after \"--\" are passed to the operator", strings.Join(lines, "\n"), advice)
}

// harnessFrames matches the frames of the generated test in a Go stack trace.
var harnessFrames = regexp.MustCompile(`(?m)^.*\bTestVMReplay\b.*\n\s.*\n?`)

func withoutHarness(message string) string {
	return strings.TrimSpace(harnessFrames.ReplaceAllString(message, ""))
}
