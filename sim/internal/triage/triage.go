package triage

import (
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// Triage turns violations into findings. It is the only maker of findings: it diagnoses a violation, gives it an ID,
// merges it with the earlier failures of the same mistake, applies the baseline, and saves and announces what is new.
type Triage struct {
	Log     *notice.Log
	Scope   *stop.Scope
	Subject *prepare.Subject
	Scratch *prepare.Scratch
	Folders *workspace.Folders
	// Settings are the user's settings of the search.
	Settings *explore.Session
	Findings *Findings
	Repeater Repeater
	// Selector and Withholder may be nil.
	Selector   Selector
	Withholder Withholder
	// Budget is the number of schedules of the latest search for faults, or 0 before the first.
	Budget int

	// numbered counts the findings that were announced.
	numbered int
}

// A Repeater tells the reader of a finding how to find it again.
type Repeater interface {
	// SearchCommand returns the command that repeats the search in another checkout. The search has reached the given
	// number of schedules per scenario.
	SearchCommand(reached int) string
}

// A Selector limits the failures that can become findings. reproduce selects only the failure of its bug report.
type Selector interface {
	Selects(*faults.Finding) bool
}

// A Withholder keeps some findings from being saved and announced. diff withholds those that its base has too.
type Withholder interface {
	// Withholds is called once for each new finding. scenario is nil if it cannot be rendered.
	Withholds(f *faults.Finding, scenario []byte) bool
}

// WithholdAll is the Withholder of a command that reports no findings. A shard leaves them to the merge, for example.
type WithholdAll struct{}

// Withholds returns true.
func (WithholdAll) Withholds(*faults.Finding, []byte) bool { return true }

// record adds a failure to the findings. If the finding is new, record saves and announces it.
func (t *Triage) record(about *faults.Report, f *faults.Finding, draft workspace.Draft) error {
	g, isNew := t.Findings.add(about, f, member{f.ID, about.Scenario})
	if !isNew {
		return nil
	}
	if t.Withholder != nil {
		scenario, _ := draft.Render(f, t.Scratch.ReplayPath()) // Withholds accepts nil
		if t.Withholder.Withholds(f, scenario) {
			g.finding = *f
			return nil
		}
	}
	t.describe(about, f)
	f.Account.Search = t.Repeater.SearchCommand(max(about.Budget, t.Budget))
	err := t.Folders.Store(about, f, draft)
	g.finding = *f
	t.announce(about, f)
	return err
}

// describe gives a new finding its number and its source lines.
func (t *Triage) describe(about *faults.Report, f *faults.Finding) {
	t.numbered++
	f.Account.Number = t.numbered
	about.Quote(f)
	t.Settings.DropEditedSource(f)
	explore.DropTemporaryText(f, t.Scratch.Dir)
}

func (t *Triage) announce(about *faults.Report, f *faults.Finding) {
	t.Log.Finding(about.View(f).Render(t.Settings.Layout))
}
