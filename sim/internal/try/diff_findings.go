package try

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/yamledit"
	"github.com/vmreplay/vmreplay/sim/search"
)

// A replayOutcome is what the replay of one revision's finding shows on the other.
type replayOutcome int

const (
	replayPasses replayOutcome = iota
	replayFails
	// replayUnfit means that the scenario does not load, or that its check fails without the faults too.
	replayUnfit
)

// inBase reports whether the base has a finding too: its search found it, or the replay fails on it.
func (c *comparison) inBase(f *search.Finding, scenario []byte) bool {
	_, shared := c.base.found[f.ID]
	shared = shared || c.base.replay(scenario, f) == replayFails
	if shared {
		c.shared[f.ID], f.Known = true, &search.Known{ID: f.ID}
	}
	return shared
}

// fixed returns the findings of the base that the search of the working tree lacks, and whose replay passes on it.
func (c *comparison) fixed() (all []*search.Finding) {
	for _, g := range c.base.findings.groups {
		f := &g.finding
		if !c.interrupted() && f.Doubt == "" && c.findings.withID(f.ID) == nil && c.replay(c.base.found[f.ID], f) == replayPasses {
			all = append(all, f)
		}
	}
	return all
}

// replayName is the name under which a finding of the other revision runs.
const replayName = "replay"

func (s *session) replayPath() string {
	return filepath.Join(s.files.temp, scenariosFolder, replayName+".yaml")
}

// replay runs the scenario of another revision's finding with the session's operator, CRDs and roles.
func (s *session) replay(text []byte, f *search.Finding) replayOutcome {
	doc, err := yamledit.Parse(text)
	if err != nil || len(text) == 0 {
		return replayUnfit
	}
	yamledit.Set(yamledit.Field(doc.Root, "metadata"), "name", replayName, "")
	given := yamledit.Field(doc.Root, "given")
	if yamledit.Delete(given, "crds"); len(s.operator.CRDs) > 0 {
		yamledit.Set(given, "crds", []string{"../" + filepath.Dir(workload.CRDFile)}, "")
	}
	if text, err = doc.Bytes(); err != nil || workload.WriteFile(filepath.Dir(s.replayPath()), filepath.Base(s.replayPath()), text) != nil {
		return replayUnfit
	}
	run := func(faults bool) replayOutcome {
		r, err := s.runFile(s.selection(), s.replayPath(), func(c *plan.Case, _ *sim.Options) {
			if s.useCurrentRoles(c.Scenario); !faults {
				c.Scenario.Schedule = nil
			}
		})
		switch {
		case err != nil || r.Status != sim.Judged:
			return replayUnfit
		case slices.Contains(r.Failed(), f.Cause.Check):
			return replayFails
		}
		return replayPasses
	}
	outcome := run(true)
	if outcome == replayFails && len(f.Schedule) > 0 && run(false) == replayFails {
		return replayUnfit // the check expects the behaviour of the other revision
	}
	return outcome
}
