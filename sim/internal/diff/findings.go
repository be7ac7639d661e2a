package diff

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// evidence is what is known about a finding of the working tree.
type evidence struct {
	// onBase is the outcome of the replay on the base. searched reports that the base has had the same search, with its own checks.
	onBase   finding.RevisionPresence
	searched bool
	// unrelated reports that the failing run executes no changed code, and marked that the line at fault is a changed one.
	unrelated, marked bool
}

// origin weighs the evidence. A run that executes no changed code is the base's run too, so a replay that passes contradicts it.
func (e evidence) origin() finding.ChangeOrigin {
	onBase := e.onBase
	isSuggested := e.searched || e.marked
	switch {
	case e.unrelated && onBase == finding.Absent:
		onBase = finding.PresenceUnknown
	case e.unrelated:
		onBase = finding.Present
	case onBase == finding.PresenceUnknown && isSuggested:
		onBase = finding.Absent
	}
	return finding.Compare(onBase, finding.Present)
}

// decide withholds a finding that the base has too, and makes one doubtful of which the base cannot tell that.
func (c *OperatorPair) decide(candidate triage.Arrival) triage.Decision {
	f := candidate.Finding
	found := finding.Introduced
	if c.shared[f.ID] {
		found = finding.Inherited
	} else if candidate.IsNew { // otherwise the first failure of its finding has decided
		found = c.examine(candidate).origin()
	}
	switch {
	case found == finding.Inherited:
		c.shared[f.ID], f.Known = true, &finding.Known{ID: f.ID}
		return triage.Withhold
	case found == finding.Introduced:
		f.MarkIntroduced()
	case f.Doubt != "":
	case c.Head.Scope.Interrupted():
		f.DoubtNovelty()
	default:
		f.Doubt, f.Remedy = "a run of the base that tells whether it is new", "check whether vmreplay try reports it on the base too"
	}
	return triage.Announce
}

// examine asks the base about a failure. A schedule may miss a bug of the base only because the change has moved a request, so the
// base also gets the search that has found the schedule.
func (c *OperatorPair) examine(candidate triage.Arrival) evidence {
	f := candidate.Finding
	e := evidence{onBase: finding.PresenceUnknown}
	var from *lead
	if f.Diagnosis != nil {
		e.unrelated = c.tracker.isUnrelated(f.Diagnosis.Run)
		from = c.leads.named(f.Diagnosis.Run.Scenario.Metadata.Name)
	}
	if !stop.Aborted(c.Head.Scope.Context()) && c.mirrorInputs() == nil {
		e.onBase = replayOn(c.Base, candidate.Scenario(), f)
	}
	if e.onBase != finding.Present && len(f.Schedule) > 0 && from != nil {
		_ = c.Base.DoAll(func(t *loop.T) { e.searched = c.searchBase(t, from, c.round) }) // an error leaves the search incomplete
	}
	if _, has := c.base.Found[f.ID]; has {
		e.onBase = finding.Present
	}
	e.marked = !c.Head.Scope.Interrupted() && slices.ContainsFunc(c.Sheet.Code.Functions, func(in *coverage.ChangedFunction) bool {
		return slices.ContainsFunc(in.Blocks, func(b *coverage.ChangedBlock) bool {
			return b.Side == coverage.Head && b.File() == f.Marked.File && slices.Contains(b.Lines, f.Marked.Line)
		})
	})
	return e
}

// replayOn runs the scenario of another revision's finding with the pipeline's operator, CRDs and roles. The presence is unknown
// if the scenario does not load, or if its check fails without the faults too.
func replayOn(p *pipeline.Pipeline, text []byte, f *finding.Finding) finding.RevisionPresence {
	doc, err := yamledit.Parse(text)
	if err != nil || len(text) == 0 {
		return finding.PresenceUnknown
	}
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", setup.ReplayName, "")
	given := yamledit.Field(doc.Root, "given")
	yamledit.Delete(given, "crds")
	if len(p.Subject.Operator.CRDs) > 0 {
		yamledit.Set(given, "crds", []string{"../" + filepath.Dir(history.CRDFile)}, "")
	}
	path := p.Scratch.ReplayPath()
	text, err = doc.Bytes()
	if err != nil || history.WriteFile(filepath.Dir(path), filepath.Base(path), text) != nil {
		return finding.PresenceUnknown
	}
	run := func(withFaults bool) finding.RevisionPresence {
		l, err := p.Runner.Load(p.Scratch.Selection(), path)
		if err != nil {
			return finding.PresenceUnknown
		}
		p.Subject.UseCurrentRoles(l.Scenario)
		if !withFaults {
			l.Scenario.Schedule = nil
		}
		switch r := loop.Run(p.Scope.Context(), loop.Case{World: l, Seed: p.Runner.Seed}); {
		case r.Status != run.Judged, slices.Contains(r.Result.UntracedChecks(), f.Cause.Check):
			return finding.PresenceUnknown
		case slices.Contains(r.Failed(), f.Cause.Check):
			return finding.Present
		}
		return finding.Absent
	}
	return judgeReplay(f, run)
}

// judgeReplay returns what the replay of a finding shows. run runs its scenario, with or without the faults. A finding
// that needs faults is confirmed only if its check fails with them and not without them.
func judgeReplay(f *finding.Finding, run func(withFaults bool) finding.RevisionPresence) finding.RevisionPresence {
	outcome := run(true)
	if outcome == finding.Present && len(f.Schedule) > 0 && run(false) == finding.Present {
		return finding.PresenceUnknown // the check expects the behaviour of the other revision
	}
	return outcome
}
