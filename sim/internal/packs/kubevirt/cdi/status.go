package cdi

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

const phaseImporting = "ImportInProgress"

// A progress is the phase of a DataVolume, and the state of its import. If the DataVolume has no claim, the reason and the
// message say why.
type progress struct {
	phase           string
	isRunning       bool
	reason, message string
}

// report writes the status of a DataVolume if it has changed. The claim may be nil.
func (c *controller) report(dv *facts.DataVolume, target *claim, p progress) fakekit.Plan {
	content := fakekit.Edit(dv.Content())
	set := func(condition string, holds bool, reason, message string) {
		status := "False"
		if holds {
			status = "True"
		}
		fakekit.SetCondition(content, c.Gate.Wall(), condition, status, reason, message)
	}
	isDone := p.phase == facts.PhaseSucceeded
	fakekit.Set(content, p.phase, "status", "phase")
	fakekit.Set(content, "N/A", "status", "progress")
	if isDone {
		fakekit.Set(content, "100.0%", "status", "progress")
	}
	if target == nil {
		set("Bound", false, p.reason, p.message)
		set("Running", false, "", "")
	} else {
		claimPhase := cmp.Or(target.phase, facts.PhasePending)
		fakekit.Set(content, target.Ref.Name, "status", "claimName")
		set("Bound", target.isBound(), claimPhase, "PVC "+target.Ref.Name+" "+claimPhase)
		set("Running", p.isRunning, p.reason, p.message)
	}
	set("Ready", isDone, "", "")
	if fakekit.Equal(content, dv.Content()) {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: []fakekit.Write{c.Update(dv.Ref, content, fakekit.Status)}}
}
