package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Evidence is what is known about one failure. With neither Searched nor Stated, the failure is that of a scenario as
// it is written.
type Evidence struct {
	// Run is the failing run, and Check the one of its checks that fails. With Searched or Stated, both may be nil.
	Run   *run.Result
	Check *check.Result
	// Diagnosis is what the path of the code shows, or nil.
	Diagnosis *cause.Diagnosis
	// Healing says how long the failure lasts, if further runs have shown that.
	Healing consequence.Healing
	// Processes are the programs whose code may be at fault in a scenario as it is written.
	Processes []string
	// Claim, if set, is what the histories know about the failure. Its ID applies unless Diagnosis has a mistake.
	Claim *Claim
	// Searched is set if a search has injected the faults, and Stated if a comparison of two revisions has shown the failure.
	Searched *Searched
	Stated   *Statement
	// Omitted is the step of the analysis for which no time was left.
	Omitted AnalysisStep

	// Trigger says what the user or the cluster did, one step per line.
	Trigger []string
	// Message, if set, replaces the message of Check.
	Message string
	// Why, if set, is a sentence that opens the explanation.
	Why   string
	Notes []string
	// Replay is the command that replays the finding, if that is not the default for its file.
	Replay string
}

// Searched is what a search for faults knows about a failing schedule.
type Searched struct {
	Cause    cause.Cause
	Schedule fault.Schedule
	// First is the number of the first schedule that failed. Dropped names the timeline events that the failure does not need.
	// Code lists the places in the code under test to look at, and Until is the length of the run.
	First   int
	Dropped []string
	Code    cause.Suspects
	Until   time.Duration
	// Nearest compares the failing run with the most similar one that passes.
	Nearest *cause.Analyzer
	// ByMistake names the finding after its mistake, and not after Cause.
	ByMistake bool
}

// A Statement is a failure that its reporter has identified, ranked and described, so that it needs no diagnosis.
type Statement struct {
	ID          string
	Cause       cause.Cause
	Rank        consequence.HealingRank
	Consequence consequence.Level
	Account     render.Account
	Code        cause.Suspects
}

// An AnalysisStep is a part of the analysis of a failure.
type AnalysisStep int

// The steps that the end of a search can prevent. The zero value stands for none.
const (
	// Shrinking removes the actions and the faults that the failure does not need.
	Shrinking AnalysisStep = iota + 1
	// Confirmation repeats the failing run.
	Confirmation
)

// notesOnOmitted holds what a finding says about each step that was omitted.
var notesOnOmitted = map[AnalysisStep]string{
	Shrinking:    "the search ended before this failure was shrunk, so it may not need all of its trigger",
	Confirmation: "the search ended before this failure was confirmed by a second run",
}

// New makes the finding of one failure.
func New(e *Evidence) *Finding {
	f := &Finding{
		Runs: 1, Until: "0s", Message: e.Message, Healing: e.Healing, Notes: e.Notes, Replay: e.Replay, Diagnosis: e.Diagnosis,
		Schedule: fault.Schedule{}, Narrative: append([]string{}, e.Trigger...), Why: []string{}, Code: cause.Suspects{},
	}
	if e.Run != nil {
		f.Until = e.Run.Scenario.Until.String()
	}
	if e.Check != nil {
		f.Message = cmp.Or(e.Message, e.Check.Message)
	}
	if d := e.Diagnosis; d != nil {
		f.Marked, f.Rank = d.Mark, d.RankWith(e.Healing)
	}
	switch {
	case e.Stated != nil:
		f.describeStated(e.Stated)
	case e.Searched != nil:
		f.describeSearched(e)
	default:
		f.describeWritten(e)
	}
	if e.Claim != nil {
		f.addClaim(e.Claim)
	}
	if e.Why != "" {
		f.Why = append([]string{e.Why}, f.Why...)
	}
	if note := notesOnOmitted[e.Omitted]; note != "" {
		f.Notes = append([]string{note}, f.Notes...)
	}
	if e.Run != nil && state.MissingCapabilities(e.Run.Trace).Contains(capability.QueueTracing) {
		f.Notes = append([]string{"the cause is uncertain, because the run does not show whether a key was requeued"}, f.Notes...)
	}
	return f
}

func (f *Finding) describeStated(s *Statement) {
	f.ID, f.Cause, f.Rank, f.Consequence, f.Account = s.ID, s.Cause, s.Rank, s.Consequence, s.Account
	f.Code = append(f.Code, s.Code...)
}

func (f *Finding) describeWritten(e *Evidence) {
	r, c := e.Run, e.Check
	f.Cause, f.Account = cause.FaultFreeCause(c), narrate.AsWritten(r, c, f.Marked)
	f.ID = f.Cause.ID()
	f.NameAfterMistake()
	if e.Diagnosis != nil {
		f.Consequence = consequence.Of(r, c.Name, e.Diagnosis.Rank, e.Healing)
	}
	if c.Name == check.TimelineHappens || len(e.Processes) == 0 { // no code under test is at fault
		return
	}
	under := map[string]bool{}
	for _, p := range e.Processes {
		under[p] = true
	}
	f.Code = append(f.Code, cause.CodeOfViolation(r.Trace, r.Violations, c.Name, under)...)
	if len(f.Code) == 0 {
		f.Code = append(f.Code, cause.CodeAt(r.Trace, c.At, under)...)
	}
	f.Why = append(f.Why, f.Code.Tell()...)
}

func (f *Finding) describeSearched(e *Evidence) {
	r, s := e.Run, e.Searched
	f.ID, f.Cause, f.First, f.Dropped, f.Until = s.Cause.ID(), s.Cause, s.First, s.Dropped, s.Until.String()
	f.Schedule, f.Narrative = s.Schedule, cause.DescribeFaults(s.Schedule)
	if r == nil { // a worker has made the only run, and has kept only its cause
		f.Message = cmp.Or(f.Message, "the check "+s.Cause.Check+" fails")
		return
	}
	if e.Diagnosis != nil {
		f.Consequence, f.mistakeIDs = consequence.Of(r, s.Cause.Check, f.Rank, e.Healing), mistakeIDs(e.Diagnosis)
	}
	if s.ByMistake {
		f.NameAfterMistake()
	}
	near := s.Nearest
	differs, _ := near.Compare(r)
	f.difference = differs.WriteDifference
	f.Code = near.Culprit().Suspects(s.Code)
	f.Why = near.Explain(r, s.Schedule, s.Cause, f.Code, e.Omitted == 0)
	failure := narrate.FailingRun{Run: r, Check: near.FirstFailed(r), Faults: s.Schedule, Cause: near.Cause(r), Mark: f.Marked}
	if e.Diagnosis != nil {
		failure.Detailed = e.Diagnosis.Run
		failure.Faults = slices.Concat(e.Diagnosis.OwnFaults, s.Schedule)
	}
	failure.Write, failure.Omitted = differs.Request, differs.Omitted
	f.Account, f.replacedTitle = failure.Account(), failure.ReplacedTitle()
	f.nameCulprit(near.Culprit())
}

// nameCulprit says which of several programs the finding is about, and moves its mark into that program's checkout.
func (f *Finding) nameCulprit(c cause.BlamedProgram) {
	if c.Process == "" {
		return
	}
	where := "a built-in model"
	if c.Module == "." {
		where = "built from the current folder"
	} else if c.Module != "" {
		where = "built from " + c.Module
	}
	f.Marked = c.Mark(f.Marked)
	f.Notes = append([]string{"the cause is in " + c.Process + ", which is " + where}, f.Notes...)
}

// addClaim adds what the histories know about a failure beyond its own run.
func (f *Finding) addClaim(known *Claim) {
	f.ID, f.Cause = known.ID, known.Cause
	f.NameAfterMistake()
	if known.Title != "" {
		f.Account.Title = strings.ToUpper(known.Title[:1]) + known.Title[1:]
	}
	if known.Conduct != "" {
		f.Account.Conduct = []string{known.Conduct}
	}
	if known.Mark.File != "" {
		f.Marked = known.Mark
	}
}

// NameAfterMistake gives a finding the ID of its mistake. The ID that the finding has becomes a former one, or stays if
// the diagnosis shows no mistake.
func (f *Finding) NameAfterMistake() {
	f.ID, f.FormerIDs = ids.Succession(f.ID, mistakeIDs(f.Diagnosis)...)
}

// Rename gives a finding another ID, and keeps its present one as a former ID.
func (f *Finding) Rename(id string) {
	current, former := ids.Succession(f.ID, id)
	f.ID, f.FormerIDs = current, append(f.FormerIDs, former...)
}

// mistakeIDs returns the IDs that the releases derive from a diagnosis, the oldest first. d may be nil.
func mistakeIDs(d *cause.Diagnosis) (all []string) {
	if d == nil {
		return nil
	}
	for _, m := range []cause.Mistake{d.Former, d.Mistake} {
		if m != (cause.Mistake{}) {
			all = append(all, m.ID())
		}
	}
	return all
}

// DoubtNovelty makes a finding doubtful because it may be a known one under another ID: the search was stopped before
// it had shrunk and diagnosed the failure. As a new finding, it could fail a gate for a bug that is accepted.
func (f *Finding) DoubtNovelty() {
	f.Doubt, f.Remedy = needsNovelty, RemedyOfTime
}

// The values of Finding.Doubt and Finding.Remedy for an analysis that was cut short. Stored reports hold them, so none may change.
const (
	needsNovelty   = "more time to tell whether it is new"
	NeedsShrinking = "more time to tell which of its faults it needs"
	RemedyOfTime   = "give --for more time, or let the command finish"
)

// IsUnsettled reports whether a finding is doubtful only because the search has ended before its analysis.
func (f *Finding) IsUnsettled() bool { return f.Doubt == needsNovelty || f.Doubt == NeedsShrinking }

// LacksInput reports whether a finding is doubtful for want of an input that the user can provide, such as a stub.
func (f *Finding) LacksInput() bool { return f.Doubt != "" && f.lacksInput }

// SetLacksInput says whether an input would settle the doubt about a finding.
func (f *Finding) SetLacksInput(lacks bool) { f.lacksInput = lacks }

// A Draft is the failing scenario of a finding, before it is saved.
type Draft interface {
	// Render returns the scenario as a file at path has to give it.
	Render(f *Finding, path string) ([]byte, error)
	// Verify checks that the saved file of f fails as expected.
	Verify(f *Finding) error
}
