package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// The kinds of finding.Note. They are stored in reports.
const (
	noteBroken       = "broken"
	noteNoVerdict    = "no verdict"
	noteUnsettled    = "unsettled"
	noteUnrepeatable = "not again"
	noteSaved        = "saved"
	noteUntested     = "untested"
	noteExcused      = "excused"
	noteAdvice       = "advice"
	noteNotRun       = render.LabelNotRun
)

// noteKinds has the order in which notes are printed.
var noteKinds = []string{noteBroken, noteNoVerdict, noteUnsettled, noteUnrepeatable, noteSaved, noteUntested, noteExcused, noteAdvice}

// maxNoteMessage is how many characters of a suite's message a note has without --verbose.
const maxNoteMessage = 120

// A ledger collects what one command learns about one suite.
type ledger struct {
	options *Options
	// built is nil for a report that was merged from shards.
	built  *races.BuiltSuite
	kept   []*racefile.RaceFile
	report *finding.Report
	// withDetector is a build of the same tests with -race, or nil.
	withDetector *races.BuiltSuite
	// savesReplayed is set if the command writes the finding that it replays, so no note needs to suggest --save.
	savesReplayed bool
	// unsaved is the error that kept findings from being written.
	unsaved error
}

// A failingRun is attached to each finding that can be run again.
type failingRun struct {
	suite *races.BuiltSuite
	race  *races.Race
}

func newLedger(o *Options, s *races.BuiltSuite) *ledger {
	return &ledger{options: o, built: s, report: newReport(s)}
}

func (l *ledger) note(kind string, exitCode int, format string, args ...any) {
	l.report.Suite.Notes = append(l.report.Suite.Notes, finding.Note{Kind: kind, Text: fmt.Sprintf(format, args...), ExitCode: exitCode})
}

func (l *ledger) noteFailure(kind string, exitCode int, f races.Failed, remark string) {
	message := racefile.Portable(f.Failure.Message, l.built.Module.Dir)
	if !l.options.Layout.Verbose {
		message = Gist(racefile.Brief(message), maxNoteMessage)
	}
	for _, clause := range f.Failure.Deadlock.Clauses() {
		message += "; " + clause
	}
	n := finding.Note{Kind: kind, ExitCode: exitCode, Text: fmt.Sprintf(`"%s" fails%s%s: %s`, f.Test.Name, at(f.Failure.Place), remark, message)}
	if f.Failure.Place.File != "" {
		n.FailsAt = f.Failure.Place.String()
	}
	l.report.Suite.Notes = append(l.report.Suite.Notes, n)
}

func (l *ledger) noteExcuse(f races.Failed) {
	l.noteFailure(noteExcused, exitPassed, f, ", which is no finding ("+f.Reason+")")
}

func (l *ledger) noteNotRun(all invocation) {
	if all.Ordinary > 0 {
		l.note(noteNotRun, exitPassed, "%s of ordinary tests", render.Plural(all.Ordinary, "package"))
	}
	for _, text := range all.Omissions.describeTagged(userfile.Absolute(".")) {
		l.note(noteNotRun, exitPassed, "%s", text)
	}
	for _, name := range slices.Compact(all.OnRealEnvtest) {
		l.note(noteNotRun, exitPassed, "%s (realEnvtest)", name)
	}
}

// addSearch enters the result of the suite's search.
func (l *ledger) addSearch(found *races.SuiteReport, limits Limits, interrupted bool) {
	r := l.report
	l.addKubernetes(found.Kubernetes...)
	r.Budget, r.Shards, r.Of = cmp.Or(limits.Budget, found.Rounds, 1), []int{max(limits.Shard, 1)}, max(limits.Shards, 1)
	r.Interrupted = interrupted || hasTrials(found) && found.Rounds < limits.rounds()
	countSearch(r, found, l.options.searchCommand(r.Budget))
	switch {
	case found.NoVerdict != "":
		l.note(noteNoVerdict, exitNoVerdict, "%s", found.NoVerdict)
	case found.Rounds == 0 && hasTrials(found):
		l.note(noteNoVerdict, exitNoVerdict, "no round with faults has finished: select fewer tests, or allow more time")
	case found.Rounds > 0 && found.Stuck >= found.Rounds:
		l.note(noteNoVerdict, exitNoVerdict, "every round with faults got stuck: select fewer tests")
	}
	exitCodeOf := map[bool]int{true: exitPassed, false: exitNoVerdict}
	for _, f := range found.Broken {
		remark := " without any fault, and was not searched"
		if f.Reason != "" {
			remark += " (" + f.Reason + ")"
		}
		explains := func(race *races.Race) bool { return race.Test == f.Test && race.Failure.Place == f.Failure.Place }
		if i := slices.IndexFunc(found.Races, explains); i >= 0 {
			f.Failure = wire.FailedAssertion{Place: f.Failure.Place, Message: "see finding " + found.Races[i].ID}
		}
		l.noteFailure(noteBroken, exitFailed, f, remark)
	}
	for _, f := range found.Retried {
		l.noteFailure(noteExcused, exitPassed, f, " without any fault but passes at a later attempt, and was not searched")
	}
	if n := len(found.Retried); n > 0 {
		l.note(noteNotRun, exitPassed, "the search of %s whose first attempt fails in %s", render.Plural(n, "spec"), r.Path)
	}
	for _, f := range found.Unsettled {
		l.noteFailure(noteUnsettled, exitCodeOf[f.NeedsError], f, afterError(f)+", but the search ended before it had analysed that")
		l.offerReplay(f.Race, "finishes the analysis")
	}
	for _, f := range found.Unrepeatable {
		l.noteFailure(noteUnrepeatable, exitCodeOf[f.NeedsError], f, afterError(f)+", but not when its schedule is repeated")
	}
	for _, f := range found.Excused {
		l.noteExcuse(f)
	}
	for _, a := range found.Advice {
		l.note(noteAdvice, exitPassed, "%s", a.Text)
		l.offerReplay(a.Race, "shows its trigger")
	}
	// The findings come last, because a full cache drops its oldest entries.
	for _, race := range found.Races {
		l.addRace(race)
	}
}

func hasTrials(found *races.SuiteReport) bool { return found.Trials+found.StallTrials > 0 }

func afterError(f races.Failed) string {
	if f.NeedsError {
		return " after an injected error"
	}
	return ""
}

// addRace enters and stores a race that the search has found.
func (l *ledger) addRace(r *races.Race) {
	f, file := Finding(l.built, r), racefile.Of(l.built, r)
	f.Race.Culprits = r.Culprits
	cached, err := file.Cache()
	switch i := slices.IndexFunc(l.report.Findings, func(known finding.Finding) bool { return known.ID == r.ID }); {
	case i >= 0: // its saved schedule fails too, so the file stays
		f.File, f.Notes = l.report.Findings[i].File, append(f.Notes, "saved in "+l.report.Findings[i].File)
		l.report.Findings = slices.Delete(l.report.Findings, i, i+1)
	case l.options.Save:
		f.File = l.save(file)
	case err != nil:
		f.Replay, f.Notes = l.report.Suite.Command, append(f.Notes, "no command will know the ID, because the cache cannot be written: "+err.Error())
	case l.fileOf(r.ID) != nil: // the ID names the saved schedule, which may pass
		f.Replay = replayCommand(cached)
	}
	if r.IsUnfinished && err == nil {
		f.Notes = append(f.Notes, "the replay finishes the analysis")
	}
	if accepted := l.acceptedIDs(); r.IsUnfinished && len(accepted) > 0 && !slices.Contains(accepted, r.ID) {
		finding.DoubtNovelty(f)
	}
	l.add(f, failingRun{l.built, r})
}

// save writes a finding into the package's testdata, and returns the path, or "" after an error.
func (l *ledger) save(f *racefile.RaceFile) string {
	path, err := f.Save()
	if err != nil {
		l.unsaved = errors.Join(l.unsaved, fmt.Errorf("--save: finding %s is not saved: %w", f.Race.ID, err))
		return ""
	}
	l.note(noteSaved, exitPassed, "wrote %s: commit it, and every vmreplay test replays it", userfile.Relative(path))
	return userfile.Relative(path)
}

func (l *ledger) add(f *finding.Finding, run failingRun) {
	if file := l.fileOf(f.ID); file != nil && file.Accepted != "" {
		f.Known = &finding.Known{ID: f.ID, Scenario: l.report.Scenario, Reason: file.Accepted, Budget: 1, Depth: 1}
	}
	finding.Attach(f, run)
	l.report.Findings = append(l.report.Findings, *f)
}

// fileOf returns the saved finding with an ID, or nil.
func (l *ledger) fileOf(id string) *racefile.RaceFile {
	if i := slices.IndexFunc(l.kept, func(f *racefile.RaceFile) bool { return f.Race.ID == id }); i >= 0 {
		return l.kept[i]
	}
	return nil
}

func (l *ledger) acceptedIDs() (ids []string) {
	for _, f := range l.kept {
		if f.Accepted != "" {
			ids = append(ids, f.Race.ID)
		}
	}
	for _, k := range l.options.Baseline {
		if k.Scenario == l.report.Scenario {
			ids = append(ids, k.ID)
		}
	}
	return ids
}
