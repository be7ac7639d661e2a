package compare

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A replayOutcome is what the replay of one revision's finding shows on the other.
type replayOutcome int

const (
	replayPasses replayOutcome = iota
	replayFails
	// replayUnfit means that the scenario does not load, or that its check fails without the faults too.
	replayUnfit
)

// Withholds implements triage.Withholder. It reports whether the base has a finding too: either the base's own search
// has found it, or its scenario fails on the base.
func (c *Comparison) Withholds(f *faults.Finding, scenario []byte) bool {
	_, shared := c.base.Found[f.ID]
	shared = shared || replayOn(c.base.Pipeline, scenario, f) == replayFails
	if shared {
		c.shared[f.ID], f.Known = true, &faults.Known{ID: f.ID}
	}
	return shared
}

// fixed returns the findings of the base that the search of the working tree lacks, and whose replay passes on it.
func (c *Comparison) fixed() (all []*faults.Finding) {
	for _, f := range c.base.Triage.Findings.All() {
		if !c.head.Scope.Interrupted() && f.Doubt == "" && c.head.Triage.Findings.WithID(f.ID) == nil && replayOn(c.head, c.base.Found[f.ID], f) == replayPasses {
			all = append(all, f)
		}
	}
	return all
}

// replayOn runs the scenario of another revision's finding with the pipeline's operator, CRDs and roles.
func replayOn(p *pipeline.Pipeline, text []byte, f *faults.Finding) replayOutcome {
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
func judgeReplay(f *faults.Finding, run func(withFaults bool) replayOutcome) replayOutcome {
	outcome := run(true)
	if outcome == replayFails && len(f.Schedule) > 0 && run(false) == replayFails {
		return replayUnfit // the check expects the behaviour of the other revision
	}
	return outcome
}
