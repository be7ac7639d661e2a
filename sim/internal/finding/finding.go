package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A Finding is one cause of failing runs, with its smallest schedule.
type Finding struct {
	ID    string      `json:"id"`
	Cause cause.Cause `json:"cause"`
	// Runs is the number of schedules that failed for this cause, and First is the number of the
	// first one.
	Runs  int `json:"runs"`
	First int `json:"first"`
	// Schedule is the shrunk list of faults, Narrative describes each of them, and Message is the
	// message of the failed check.
	Schedule  fault.Schedule `json:"schedule"`
	Narrative []string       `json:"story"`
	Message   string         `json:"message"`
	// Healing says how long the failure lasts, if the check is about a state.
	Healing consequence.Healing `json:"healing,omitzero"`
	// Why explains in sentences how the failing run differs from a passing one.
	Why []string `json:"why"`
	// Code lists the places in the code under test to look at.
	Code cause.Suspects `json:"code"`
	// Known is the baseline entry that accepts the finding, or nil if the finding is new.
	Known *Known `json:"known,omitempty"`
	// KnownUnder names another scenario for which the baseline file accepts this cause.
	KnownUnder string `json:"knownUnder,omitempty"`
	// Dropped names the timeline events that the finding does not need, and Until is the shortened
	// length of the run.
	Dropped []string `json:"dropped,omitempty"`
	Until   string   `json:"until"`
	// File is the path of the saved scenario, if one was saved.
	File string `json:"file,omitempty"`
	// Replay is the command that replays the finding, if it is not the default for File.
	Replay string `json:"replay,omitempty"`
	// Notes are assumptions that the finding depends on.
	Notes []string `json:"notes,omitempty"`
	// Consequence is the worst that was observed of the finding's failures, or zero. Graded also works without it.
	Consequence consequence.Level `json:"consequence,omitempty"`
	// Rank orders the findings of one consequence by how long their effect lasts. A greater rank is worse.
	Rank consequence.HealingRank `json:"rank,omitempty"`
	// Doubt names what the simulation lacks to judge the finding, such as an absent component or an answer. It is empty
	// if it lacks nothing. A doubtful finding does not count as new, and Remedy says how to settle the doubt.
	Doubt  string `json:"doubt,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// FormerIDs are the IDs that earlier releases gave to the failures of this finding. A baseline entry
	// with one of them accepts the finding.
	FormerIDs []string `json:"formerIDs,omitempty"`
	// Also lists the other ways to the same bug.
	Also []Variant `json:"also,omitempty"`
	// Marked is the one source line to show. Its File is empty if none is known.
	Marked cause.Mark `json:"marked,omitzero"`
	// Account describes the failing run for people.
	Account render.Account `json:"account,omitzero"`
	// Race is set for the finding of an envtest suite.
	Race *RaceDetails `json:"race,omitempty"`
	// Diagnosis is set while Options.Found is called, unless the search was stopped before it had repeated the run.
	Diagnosis *cause.Diagnosis `json:"-"`

	// mistakeIDs are the IDs that "vmreplay try" gives and gave to a failure of a search for faults.
	mistakeIDs []string
	// difference is how the failing run differs from the most similar passing run.
	difference cause.WriteDifference
	attachment any
	guarded    bool
	introduced bool
	lacksInput bool // see LacksInput
	// replacedTitle is the title that the run suggests, if the check has its own title.
	replacedTitle string
	// realFlags follow the ID in the command that replays the finding.
	realFlags string
}

// A Variant is a further failure that has the same cause as a finding.
type Variant struct {
	Scenario string `json:"scenario,omitempty"`
	Check    string `json:"check,omitempty"`
	// Trigger describes the user's actions and the faults. It is empty if only Fields are known.
	Trigger []string `json:"trigger,omitempty"`
	// Fields lists further fields, kinds or permissions that the mistake affects.
	Fields []string `json:"fields,omitempty"`
}

// Attach lets a finding carry what the task that has found it needs later, for example to save its scenario.
func (f *Finding) Attach(value any) { f.attachment = value }

// Attachment returns the value that Attach has given to a finding, or nil.
func (f *Finding) Attachment() any { return f.attachment }

// SetRealFlags makes the replay command of a finding name the real programs of its search. flags are quoted for a shell.
func (f *Finding) SetRealFlags(flags string) { f.realFlags = flags }

// MarkGuarded records that a scenario of the project fails with this finding, as the scenario is written.
func (f *Finding) MarkGuarded() { f.guarded = true }

// IsGuarded reports whether MarkGuarded has been called. JSON does not keep that mark.
func (f *Finding) IsGuarded() bool { return f.guarded }

// MarkIntroduced records that the base of a comparison does not have this finding.
func (f *Finding) MarkIntroduced() { f.introduced = true }

// IsIntroduced reports whether MarkIntroduced has been called. JSON does not keep that mark.
func (f *Finding) IsIntroduced() bool { return f.introduced }

// Identity returns the IDs under which the user may have accepted the finding.
func (f *Finding) Identity() ids.FindingIdentity {
	identity := ids.FindingIdentity{ID: f.ID, Former: slices.Concat(f.FormerIDs, f.mistakeIDs)}
	if f.Race != nil {
		identity.Alias = f.Race.Alias
		identity.Tests = append([]string{f.Race.Test}, f.Race.OtherTests...)
	}
	return identity
}

// LookAlike reports whether two findings fail the same check under the same title. Of a failure that was not shrunk,
// that says more than the ID does. A check's own title fits all of its failures, so the titles that it replaced must match too.
func LookAlike(a, b *Finding) bool {
	return a.Cause.Check == b.Cause.Check && a.Summary() == b.Summary() && a.replacedTitle == b.replacedTitle
}

// namesCheckOnly reports whether a finding's ID says no more than which check failed. Unrelated
// bugs in different scenarios can share such an ID.
func namesCheckOnly(f *Finding) bool { return f.ID == cause.Cause{Check: f.Cause.Check}.ID() }

// Graded returns the consequence of the finding. If none was observed, as in the report of an earlier release, Graded
// estimates one from the check and the rank.
func (f *Finding) Graded() consequence.Level {
	if f.Race != nil {
		return f.Race.level()
	}
	return cmp.Or(f.Consequence, consequence.Estimate(f.Cause.Check, f.Rank))
}

// lasts says how long the effect lasts, or returns "" if that is unknown.
func (f *Finding) lasts() string {
	heals := f.Healing
	if heals.Way == "" && f.Rank == consequence.NeverRecovers {
		heals.Way = consequence.Never
	}
	if heals.Way == "" {
		return ""
	}
	if heals.Way == consequence.ByItself { // a check may also accept that the work has been given up
		return "the state " + heals.String() + ", as far as the check can tell"
	}
	return "the state " + heals.Describe(f.Account.Product)
}

// builtInMessage returns the first line of a built-in check's message, since no scenario file
// describes such a check.
func (f *Finding) builtInMessage() []string {
	if !cause.IsBuiltIn(f.Cause.Check) {
		return nil
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	return []string{first + "."}
}

// positions returns the source positions of the code that most likely causes the finding.
func (f *Finding) positions() []string {
	if len(f.Code) == 0 {
		return nil
	}
	return f.Code[0].At
}
