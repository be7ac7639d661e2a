package oracle

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var restartChangesNothingOracle = Oracle{
	Name:     RestartChangesNothing,
	Holds:    "a restart changes nothing",
	Fails:    "the controller had work left that only a restart made it do:",
	Premise:  "a controller to restart",
	suspects: (*judge).missedWork,
	// The state before the restart is the outdated one, so the message must not call it expected.
	describeLine: state.DescribeChange,
}

// The times that tell a missed wake-up from slow work. longestBackoff is above the longest delay of a
// work queue's default rate limiter. After a lull, a change that the operator did not make is a timeout.
const (
	longestBackoff = 1020 * time.Second
	lull           = 2 * time.Minute
)

func (j *judge) missedWork() ([]state.Diff, run.Reason) {
	probe := j.probed()
	if probe == nil {
		return nil, Unfinished
	}
	j.hasPremise = len(j.Scenario.Controllers) > 0
	diffs, reason := j.changedByRestart(probe, 0)
	if at := j.beforeTimeout(); len(diffs) == 0 && at > 0 {
		if probe = j.Again(Repeat{End: at, Probe: true}).Probe; probe != nil {
			diffs, reason = j.changedByRestart(probe, at)
		}
	}
	if len(diffs) > 0 {
		j.wrote, j.correction = j.describeWrites(probe, diffs), probe
	}
	return diffs, reason
}

// beforeTimeout returns the time for an earlier restart, or 0 if none is needed. If the cluster rests after the
// user's last action and another component then changes it, that component may have given up waiting for the
// operator. A restart at the end of the run would find no work left, but one during the rest would.
func (j *judge) beforeTimeout() time.Duration {
	steps := j.Trace.Steps
	var last time.Duration
	for i := max(0, j.history.lastStep); i < len(steps); i++ {
		s := &steps[i]
		if i > j.history.lastStep && !run.IsSignificant(s) {
			continue
		}
		if i > j.history.lastStep && s.At-last > lull && j.ledger.ActorOf(s.Point.Process) == state.ByCluster && j.changesSpec(s) {
			return last + lull/2
		}
		last = s.At
	}
	return 0
}

// changesSpec reports whether a step, or one that follows within a lull, changes a custom resource of the user.
func (j *judge) changesSpec(from *engine.Step) bool {
	return slices.ContainsFunc(j.ledger.Objects, func(o *state.Object) bool {
		return o.IsSpec() && slices.ContainsFunc(o.Revisions, func(r *state.ObjectVersion) bool {
			return r.Step > state.BeforeStart && j.Trace.Steps[r.Step].At >= from.At && j.Trace.Steps[r.Step].At < from.At+lull
		})
	})
}

// restartDiffs returns what the first restart changes, and the second restart does not change again. A field that
// changes at every restart is no missed work: it holds a start time, or a key that each process generates.
func (j *judge) restartDiffs(p *run.Probe) []state.Diff {
	if !run.Wrote(p.Trace.Steps[p.First:p.Second], j.ledger.Processes) {
		return nil
	}
	l := state.NewLedger(p.Trace, j.ledger.Processes)
	once := l.Before(p.Second)
	first := j.compare(&state.Comparison{Expected: l.Before(p.First), Found: once, Later: true})
	again := j.compare(&state.Comparison{Expected: once, Found: l.End(), Later: true})
	return state.Where(first, func(d state.Diff) bool {
		return !slices.ContainsFunc(again, func(other state.Diff) bool { return other.Key().Role == d.Key().Role && other.Field == d.Field })
	})
}

// restartChanges reports whether a restart at the end of the run changes the object or the field of a difference.
func (j *judge) restartChanges(d state.Diff) bool {
	return j.probed() != nil && slices.ContainsFunc(j.restartDiffs(j.probed()), func(other state.Diff) bool {
		return other.Key().Role == d.Key().Role && (other.Field == d.Field || other.Field == "")
	})
}

// changedByRestart returns what a restart changes that would not have changed without it. end is the
// time of the restart, or 0 for the end of the run.
func (j *judge) changedByRestart(p *run.Probe, end time.Duration) ([]state.Diff, run.Reason) {
	diffs := state.Where(j.unclaimed(j.restartDiffs(p)), func(d state.Diff) bool { return !j.isSetUp(d) })
	if !anyByOperator(diffs) {
		return nil, ""
	}
	control := j.Again(Repeat{End: end, Wait: longestBackoff})
	if control.Broken {
		return nil, Unfinished
	}
	l := state.NewLedger(control.Trace, j.ledger.Processes)
	diffs = state.Where(diffs, func(d state.Diff) bool { return !happensAnyway(d, l, p.First) })
	if !anyByOperator(diffs) {
		return nil, ""
	}
	return diffs, ""
}

// isSetUp reports whether a difference is in an object that the operator creates only when it starts, and that the
// user has damaged. No operator is expected to watch such an object.
func (j *judge) isSetUp(d state.Diff) bool {
	return slices.ContainsFunc(j.ledger.Objects, func(o *state.Object) bool { return o.Startup && o.Ref == d.Object }) &&
		slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool { return lost.ref == d.Object })
}

func anyByOperator(diffs []state.Diff) bool {
	return slices.ContainsFunc(diffs, func(d state.Diff) bool {
		if d.Field == "" {
			return true
		}
		by, _ := d.FoundObject.Writer(d.Field)
		return by == state.ByOperator
	})
}

// happensAnyway reports whether a run without a restart makes the same change, or keeps changing the same field, from
// the given step on. The operator was then merely waiting for its next poll or retry.
func happensAnyway(d state.Diff, l *state.Ledger, from int) bool {
	changes := 0
	for _, o := range l.Objects {
		if o.Ref.Kind != d.Object.Kind || o.Deleted < from || state.RoleOf(o) != d.Key().Role {
			continue
		}
		if d.Field == "" {
			if d.Change == state.Missing && o.Deleted != state.Never || d.Change != state.Missing && o.Created() >= from {
				return true
			}
			continue
		}
		for i, r := range o.Revisions {
			if r.Step < from {
				continue
			}
			value := r.Fields().Leaves[d.Field]
			if i == 0 || !state.Equal(o.Revisions[i-1].Fields().Leaves[d.Field], value) {
				changes++
			}
			if state.Alike(value, d.Found, state.Blur) || changes > 1 {
				return true
			}
		}
	}
	return false
}

// maxWrites is how many writes of a restart a message lists.
const maxWrites = 3

// describeWrites lists the requests of the first restart that changed the objects of diffs.
func (j *judge) describeWrites(p *run.Probe, diffs []state.Diff) []string {
	lines := []string{"after the restart:"}
	for i := p.First; i < p.Second && len(lines) <= maxWrites; i++ {
		s := &p.Trace.Steps[i]
		changes := slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
			return slices.ContainsFunc(diffs, func(d state.Diff) bool { return d.Object == c.Ref })
		})
		line := "  " + s.Point.Name()
		if s.Exchange != nil && len(s.Exchange.Callers) > 0 {
			line += ", at " + s.Exchange.Callers[0]
		}
		if changes && j.ledger.ActorOf(s.Point.Process) == state.ByOperator && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}
