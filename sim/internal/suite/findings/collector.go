package findings

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// The kinds of finding.Note. They are stored in reports.
const (
	NoteBroken       = "broken"
	NoteNoVerdict    = "no verdict"
	NoteUnsettled    = "unsettled"
	NoteUnrepeatable = "not again"
	NoteSaved        = "saved"
	NoteUntested     = "untested"
	NoteExcused      = "excused"
	NoteAdvice       = "advice"
	NoteBase         = "base"
	NoteKnown        = "known"
	NoteNotRun       = render.LabelNotRun
)

// NoteKinds has the order in which notes are printed.
var NoteKinds = []string{NoteKnown, NoteBroken, NoteNoVerdict, NoteUnsettled, NoteUnrepeatable, NoteSaved, NoteUntested, NoteExcused, NoteAdvice, NoteBase}

// maxNoteMessage is how many characters of a suite's message a note has without --verbose.
const maxNoteMessage = 120

// A SuiteCollector collects what one command learns about one suite.
type SuiteCollector struct {
	Judging *Judging
	// Built is nil for a report that was merged from shards.
	Built  *suite.BuiltSuite
	kept   []*racefile.RaceFile
	report *finding.Report
	// foundIDs holds the IDs that the races of the search have.
	foundIDs []string
	// withDetector is a build of the same tests with -race, or nil.
	withDetector *suite.BuiltSuite
	// SavesReplayed is set if the command writes the finding that it replays, so no note needs to suggest --save.
	SavesReplayed bool
	// unsaved is the error that kept findings from being written.
	unsaved error
	// planned holds the search and the replays that the command has to account for. Conclude turns what is missing into notes.
	planned *verdict.Record
	// remarks holds a sentence for the findings of some races, by their IDs.
	remarks map[string]string
	// origins holds what the base of a change says about each race, by its ID. It is nil in a search without a base.
	origins map[string]RaceOrigin
}

// A failingRun is attached to each finding that can be run again.
type failingRun struct {
	suite *suite.BuiltSuite
	race  *races.Race
}

// NewCollector returns a collector without findings.
func NewCollector(j *Judging, s *suite.BuiltSuite) *SuiteCollector {
	return &SuiteCollector{Judging: j, Built: s, report: newReport(s), planned: verdict.NewRecord()}
}

func (l *SuiteCollector) note(kind string, result verdict.ItemResult, format string, args ...any) {
	l.report.Suite.Notes = append(l.report.Suite.Notes, finding.Note{Kind: kind, Text: fmt.Sprintf(format, args...), ExitCode: result.Code().Int()})
}

func (l *SuiteCollector) noteFailure(kind string, result verdict.ItemResult, f races.Failed, remark string) {
	message := racefile.Portable(f.Failure.Message, l.Built.Module.Dir)
	if !l.Judging.Layout.Verbose {
		message = Gist(racefile.Brief(message), maxNoteMessage)
	}
	for _, clause := range f.Failure.Deadlock.Clauses() {
		message += "; " + clause
	}
	n := finding.Note{Kind: kind, ExitCode: result.Code().Int(), Text: fmt.Sprintf(`"%s" fails%s%s: %s`, f.Test.Name, AtPlace(f.Failure.Place), remark, message)}
	if f.Failure.Place.File != "" {
		n.FailsAt = f.Failure.Place.String()
	}
	l.report.Suite.Notes = append(l.report.Suite.Notes, n)
}

func (l *SuiteCollector) noteExcuse(f races.Failed) {
	l.noteFailure(NoteExcused, verdict.Passed, f, ", which is no finding ("+f.Reason+")")
}

// addRace enters and stores a race that the search has found.
func (l *SuiteCollector) addRace(r *races.Race) {
	origin, hasOrigin := l.origins[r.ID]
	remark := l.remarks[r.ID]
	r = l.underSavedID(r)
	f, file := Finding(l.Built, r), racefile.Of(l.Built, r)
	f.Race.Culprits = r.Culprits
	cached, err := file.Cache()
	i := slices.IndexFunc(l.report.Findings, func(known finding.Finding) bool { return known.ID == r.ID })
	switch {
	case i >= 0: // its saved schedule fails too, so the file stays
		f.File, f.Notes = l.report.Findings[i].File, append(f.Notes, "saved in "+l.report.Findings[i].File)
		l.report.Findings = slices.Delete(l.report.Findings, i, i+1)
	case l.Judging.Save && races.IsOfFailingTest(r) && !origin.IsOld(): // a probe only asks a question, so the user saves it by its ID
		f.File = l.save(file)
	case err != nil:
		f.Replay, f.Notes = l.report.Suite.Command, append(f.Notes, "no command will know the ID, because the cache cannot be written: "+err.Error())
	case l.fileOf(r.ID) != nil: // the ID names the saved schedule, which may pass
		f.Replay = ReplayCommand(cached)
	}
	f.Race.IsAdvice = r.Schedule.Probe != nil && f.File == "" && l.fileOf(r.ID) == nil
	if r.IsUnfinished && i < 0 {
		l.doubtUnfinished(f)
	}
	if hasOrigin && i < 0 {
		l.applyOrigin(f, origin)
	}
	if remark != "" {
		f.Notes = append(f.Notes, remark)
	}
	l.add(f, failingRun{l.Built, r})
}

// underSavedID returns a race with the ID of its saved file, if that file has one of the race's other IDs. Of several races
// that one file matches, the race that has that ID already keeps it, or else the first takes it.
func (l *SuiteCollector) underSavedID(r *races.Race) *races.Race {
	i := slices.IndexFunc(l.kept, func(f *racefile.RaceFile) bool { return r.Identity().Matches(f.Race.ID, f.Race.Test.Name) })
	if i < 0 || l.fileOf(r.ID) != nil || slices.Contains(l.foundIDs, l.kept[i].Race.ID) {
		return r
	}
	l.foundIDs = append(l.foundIDs, l.kept[i].Race.ID)
	saved := *r
	saved.Supersede(l.kept[i].Race.ID, races.OtherIDs{})
	return &saved
}

// addAdvice enters finished advice as a finding that fails nothing. No test objects to it, so it is never saved.
func (l *SuiteCollector) addAdvice(r *races.Race) {
	f := Finding(l.Built, r)
	f.Race.Culprits = r.Culprits
	f.Race.IsAdvice = true
	l.add(f, failingRun{l.Built, r})
}

// save writes a finding into the package's testdata, and returns the path, or "" after an error.
func (l *SuiteCollector) save(f *racefile.RaceFile) string {
	path, err := f.Save()
	if err != nil {
		l.unsaved = errors.Join(l.unsaved, fmt.Errorf("--save: finding %s is not saved: %w", f.Race.ID, err))
		return ""
	}
	l.note(NoteSaved, verdict.Passed, "wrote %s: commit it, and every vmreplay test replays it", userfile.Relative(path))
	return userfile.Relative(path)
}

func (l *SuiteCollector) add(f *finding.Finding, run failingRun) {
	if file := l.fileAccepting(run.race); file != nil && f.Known == nil {
		f.Known = &finding.Known{ID: file.Race.ID, Scenario: l.report.Scenario, Reason: file.Accepted, Budget: 1, Depth: 1}
	}
	f.Attach(run)
	l.report.Findings = append(l.report.Findings, *f)
}

// fileOf returns the saved finding with an ID, or nil.
func (l *SuiteCollector) fileOf(id string) *racefile.RaceFile {
	if i := slices.IndexFunc(l.kept, func(f *racefile.RaceFile) bool { return f.Race.ID == id }); i >= 0 {
		return l.kept[i]
	}
	return nil
}

// ServerVersions returns versions of Kubernetes as the reports have them.
func ServerVersions(choices []kubeversion.VersionChoice) (all []finding.ServerVersion) {
	for _, choice := range choices {
		all = append(all, finding.ServerVersion{Version: choice.Version.String(), Text: choice.String()})
	}
	return all
}

func (l *SuiteCollector) addKubernetes(choices ...kubeversion.VersionChoice) {
	if l.Built.NoCluster {
		return
	}
	l.report.Suite.Kubernetes = finding.WithVersions(l.report.Suite.Kubernetes, ServerVersions(choices)...)
}
