package findings

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Limits say how much a search does.
type Limits struct {
	// For is the time for all suites together, or 0.
	For time.Duration
	// Budget is the number of rounds for each suite, or 0. Shard, from 1 to Shards, selects a part of the search; both are 0 for all.
	Budget, Shard, Shards int
	// Probes adds the probes to the search.
	Probes bool
	// JudgesChange reports that the search runs the plan of a change, and so needs no other limit.
	JudgesChange bool
}

// rounds returns how many rounds of the budget belong to the shard.
func (l Limits) rounds() int {
	if l.Shards == 0 {
		return l.Budget
	}
	return (l.Budget + l.Shards - l.Shard) / l.Shards
}

func (l *SuiteCollector) searchItem() verdict.Item {
	return verdict.Item{Kind: verdict.Search, Name: "the search"}
}

// PlanSearch states that the suite is going to be searched.
func (l *SuiteCollector) PlanSearch() { l.planned.Plan(l.searchItem()) }

// RecordShard records which shard the reports belong to, and which code each suite has, so that merge can compare the shards.
func RecordShard(all []*SuiteCollector, limits Limits) {
	if limits.Shards <= 1 {
		return
	}
	digests := map[string]string{}
	for _, l := range all {
		dir := l.Built.Module.Dir
		if digests[dir] == "" {
			digests[dir] = source.Digest(dir)
		}
		l.report.Source = digests[dir]
		l.report.Shards = []int{limits.Shard}
		l.report.Of = limits.Shards
	}
}

// NoteGap enters a reason why the command may have left out a suite.
func (l *SuiteCollector) NoteGap(reason string) {
	l.note(NoteNoVerdict, verdict.Unfinished, "%s", reason)
}

// noteGaps says which runs of a search had no verdict, and which tests it has left out.
func (l *SuiteCollector) noteGaps(found *races.SuiteReport) {
	for _, f := range found.OutsideTests {
		l.noteOutsideTests(f)
	}
	switch {
	case slices.ContainsFunc(found.OutsideTests, func(f races.Failed) bool { return f.Reason == found.NoVerdict }):
	case found.NoVerdict != "":
		l.note(NoteNoVerdict, verdict.Unfinished, "%s", found.NoVerdict)
	case found.Rounds == 0 && HasTrials(found) && found.ChangePlan == nil:
		l.note(NoteNoVerdict, verdict.Unfinished, "no schedule with faults has finished: select fewer tests, or allow more time")
	case found.Rounds > 0 && found.Stuck >= found.Rounds:
		l.note(NoteNoVerdict, verdict.Unfinished, "every schedule with faults got stuck: select fewer tests")
	case found.Stuck > 0:
		l.note(NoteNoVerdict, verdict.Unfinished, "%d of %s got stuck, so a fault may make the code spin: look for a loop that never waits, "+
			"or pass a longer --stuck if the tests really compute that long", found.Stuck, render.Plural(found.Rounds, "schedule"))
	}
	for _, slow := range found.TooSlow {
		l.note(NoteNoVerdict, verdict.Unfinished, "%s; the search has set it aside: leave it out with -skip or -ginkgo.skip, or give --for more time", slow.Detail)
	}
	if n := len(found.TooSlow); n > 0 {
		l.note(NoteNotRun, verdict.Passed, "%s in %s", render.Plural(n, "slow test"), l.report.Path)
	}
	if found.FirstStuck != nil {
		l.note(NoteNoVerdict, verdict.Unfinished, "%s", found.FirstStuck)
	}
	if lost := found.Abandoned; lost.Count > 0 {
		l.note(NoteNotRun, verdict.Passed, "%s that the search has abandoned; the first %s", render.Plural(lost.Count, "run"), lost.First)
	}
	if found.Unfocused > 0 {
		l.note(NoteNotRun, verdict.Passed, "%s beside the focused specs of %s (-run . adds them)", render.Plural(found.Unfocused, "Go test"), l.report.Path)
	}
}

// maxOutput is how many characters of a suite's output the note on a failure outside its tests has without --verbose.
const maxOutput = 600

// noteOutsideTests enters an entry of races.SuiteReport.OutsideTests, with its output and the command that replays it.
func (l *SuiteCollector) noteOutsideTests(f races.Failed) {
	output := racefile.Portable(f.Failure.Message, l.Built.Module.Dir)
	if !l.Judging.Layout.Verbose {
		output = Gist(racefile.Brief(output), maxOutput)
	}
	l.note(NoteNoVerdict, verdict.Unfinished, "%s: %s", f.Reason, output)
	l.offerReplay(f.Race, "repeats it with the whole output, and names its faults")
}

// AddSearch enters the result of the suite's search. commandFor returns the command of a search with some limits.
func (l *SuiteCollector) AddSearch(found *races.SuiteReport, limits Limits, interrupted bool, commandFor func(Limits) string) {
	r := l.report
	l.planned.Set(l.searchItem(), verdict.Passed, "") // the notes say what is wrong with its result
	l.addKubernetes(found.Kubernetes...)
	r.Budget = cmp.Or(limits.Budget, found.Progress.EarlierRounds+found.Rounds, 1)
	if limits.JudgesChange && r.Of > 1 { // merge compares the budgets, and each shard has its own number of rounds
		r.Budget = max(limits.Budget, 1)
	}
	lacksRounds := HasTrials(found) && found.Rounds < limits.rounds() && !limits.JudgesChange
	r.Interrupted = interrupted || lacksRounds
	r.Suite.Searches = found.Progress.Searches
	r.Suite.Covered = found.Progress.Covered
	r.Suite.Current = found.Progress.Current
	if r.IsRepeatable() && !limits.JudgesChange {
		limits.Budget = r.Budget
	}
	countSearch(r, found, commandFor(limits))
	if found.ChangePlan != nil {
		l.noteChangePlan(found, limits, interrupted)
	}
	l.noteGaps(found)
	if needs := suite.DescribeNetworkNeeds(found.NeedingNetwork); needs != "" {
		l.note(NoteNoVerdict, verdict.Unfinished, "%s", needs)
	}
	for _, f := range found.Broken {
		l.noteBroken(f, found.Races)
	}
	for _, f := range found.Retried {
		l.noteFailure(NoteNoVerdict, verdict.Unfinished, f, " without any fault and passes only at a later attempt, so it was not searched; fix it, or leave it out with -ginkgo.skip")
	}
	if n := len(found.Retried); n > 0 {
		l.note(NoteNotRun, verdict.Passed, "%s whose first attempt fails in %s", render.Plural(n, "spec"), r.Path)
	}
	for _, f := range found.Unsettled {
		l.noteFailure(NoteUnsettled, verdict.Unfinished, f, afterError(f)+", but the search ended before it had analysed that")
		l.offerReplay(f.Race, "finishes the analysis")
	}
	for _, f := range found.Unrepeatable {
		l.noteFailure(NoteUnrepeatable, verdict.Unfinished, f, afterError(f)+", but not when its schedule is repeated")
	}
	for _, f := range found.Excused {
		l.noteExcuse(f)
		l.offerReplay(f.Race, "repeats it")
	}
	for _, a := range found.Advice {
		l.note(NoteAdvice, verdict.Passed, "%s", a.Text)
		l.offerReplay(a.Race, "shows its trigger")
		if a.Race != nil && !a.Race.IsUnfinished {
			l.addAdvice(a.Race)
		}
	}
	// The findings come last, because a full cache drops its oldest entries.
	for _, race := range found.Races {
		l.foundIDs = append(l.foundIDs, race.ID)
	}
	for _, race := range found.Races {
		l.addRace(race)
	}
}

// noteBroken enters a test that fails without faults. A race that explains the failure has had a passing run in isolation.
func (l *SuiteCollector) noteBroken(f races.Failed, found []*races.Race) {
	remark := " without any fault, and was not searched"
	if f.Reason != "" {
		remark += " (" + f.Reason + ")"
	}
	explaining := slices.IndexFunc(found, func(race *races.Race) bool { return race.Test == f.Test && race.Failure.Place == f.Failure.Place })
	switch {
	case f.FollowsLack:
		l.noteFailure(NoteNoVerdict, verdict.Unfinished, f, remark)
	case f.BrokenBase != "":
		l.noteFailure(NoteNoVerdict, verdict.Unfinished, f, remark+"; it fails on "+f.BrokenBase+" too, so fix it, or leave it out with -skip or -ginkgo.skip")
	case explaining >= 0:
		f.Failure = wire.FailedAssertion{Place: f.Failure.Place, Message: "see finding " + found[explaining].ID}
		l.noteFailure(NoteBroken, verdict.Failed, f, remark)
	case f.IsolationDoubt != "":
		l.noteFailure(NoteNoVerdict, verdict.Unfinished, f, remark+" ("+f.IsolationDoubt+")")
	default:
		l.noteFailure(NoteBroken, verdict.Failed, f, remark)
	}
}

// HasTrials reports whether a search had anything to vary.
func HasTrials(found *races.SuiteReport) bool {
	return found.AllTrials().Planned > 0
}

func afterError(f races.Failed) string {
	if f.NeedsError {
		return " after an injected error"
	}
	return ""
}

// NoteNotRun enters the packages that the command has not searched.
func (l *SuiteCollector) NoteNotRun(all session.GoTestRecord) {
	if all.Ordinary > 0 {
		l.note(NoteNotRun, verdict.Passed, "%s of ordinary tests", render.Plural(all.Ordinary, "package"))
	}
	for _, text := range all.Omissions.DescribeTagged(userfile.Absolute(".")) {
		l.note(NoteNotRun, verdict.Passed, "%s", text)
	}
	for _, name := range slices.Compact(all.OnRealEnvtest) {
		l.note(NoteNotRun, verdict.Passed, "%s (realEnvtest)", name)
	}
}
