package compare

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// A replayOutcome is what the replay of one revision's finding shows on the other.
type replayOutcome int

const (
	replayPasses replayOutcome = iota
	replayFails
	// replayUnfit means that the scenario does not load, or that its check fails without the faults too.
	replayUnfit
)

// withholdShared withholds a finding if the base has it too: either the base's own search has found it, or its scenario
// fails on the base. There is no such replay once runs are abandoned.
func (c *Comparison) withholdShared(candidate triage.Candidate) triage.Decision {
	f := candidate.Finding
	if !candidate.IsNew { // the first failure of its finding has decided
		return triage.Announce
	}
	_, shared := c.base.Found[f.ID]
	if !shared && (stop.Aborted(c.head.Scope.Context()) || replayOn(c.base.Pipeline, candidate.Scenario(), f) != replayFails) {
		return triage.Announce
	}
	c.shared[f.ID], f.Known = true, &findings.Known{ID: f.ID}
	return triage.Withhold
}

// fixed returns the findings of the base that the search of the working tree lacks, and whose replay passes on it.
func (c *Comparison) fixed() (all []*findings.Finding) {
	for _, g := range c.base.Triage.Findings.Groups {
		f := &g.Shown
		if !c.head.Scope.Interrupted() && f.Doubt == "" && c.head.Triage.Findings.WithID(f.ID) == nil && replayOn(c.head, c.base.Found[f.ID], f) == replayPasses {
			all = append(all, f)
		}
	}
	return all
}

// replayOn runs the scenario of another revision's finding with the pipeline's operator, CRDs and roles.
func replayOn(p *pipeline.Pipeline, text []byte, f *findings.Finding) replayOutcome {
	doc, err := yamledit.Parse(text)
	if err != nil || len(text) == 0 {
		return replayUnfit
	}
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", prepare.ReplayName, "")
	given := yamledit.Field(doc.Root, "given")
	yamledit.Delete(given, "crds")
	if len(p.Subject.Operator.CRDs) > 0 {
		yamledit.Set(given, "crds", []string{"../" + filepath.Dir(workload.CRDFile)}, "")
	}
	path := p.Scratch.ReplayPath()
	text, err = doc.Bytes()
	if err != nil || workload.WriteFile(filepath.Dir(path), filepath.Base(path), text) != nil {
		return replayUnfit
	}
	run := func(withFaults bool) replayOutcome {
		l, err := p.Runner.Load(p.Scratch.Selection(), path)
		if err != nil {
			return replayUnfit
		}
		p.Subject.UseCurrentRoles(l.Story)
		if !withFaults {
			l.Story.Schedule = nil
		}
		switch r := loop.Run(p.Scope.Context(), loop.Case{World: l, Seed: p.Runner.Seed}); {
		case r.Status != simrun.Judged:
			return replayUnfit
		case slices.Contains(r.Failed(), f.Cause.Check):
			return replayFails
		}
		return replayPasses
	}
	return judgeReplay(f, run)
}

// judgeReplay returns what the replay of a finding shows. run runs its scenario, with or without the faults. A finding
// that needs faults is confirmed only if its check fails with them and not without them.
func judgeReplay(f *findings.Finding, run func(withFaults bool) replayOutcome) replayOutcome {
	outcome := run(true)
	if outcome == replayFails && len(f.Schedule) > 0 && run(false) == replayFails {
		return replayUnfit // the check expects the behaviour of the other revision
	}
	return outcome
}
