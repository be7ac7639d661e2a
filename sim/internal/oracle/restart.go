package oracle

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

var restartChangesNothing = oracle{
	name:     RestartChangesNothing,
	holds:    "a restart changes nothing",
	fails:    "the controller had work left that only a restart made it do:",
	suspects: (*judge).missedWork,
}

// A Probe is the continuation of a run in which the controllers restart.
type Probe struct {
	// Trace holds the steps of the run, followed by those of the probe.
	Trace *engine.Trace
	// First is the step of the first restart. Second is that of the second, which follows only if
	// the first one wrote anything, or else the length of the trace.
	First, Second int
}

// Wrote reports whether one of the processes changes an object, other than a heartbeat, in the steps.
func Wrote(steps []engine.Step, processes []string) bool {
	return slices.ContainsFunc(steps, func(s engine.Step) bool { return slices.Contains(processes, s.Point.Process) && isSignificant(&s) })
}

func isSignificant(s *engine.Step) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
		return c.After == nil && c.Ref.Kind != "Event" || c.After != nil && !check.Heartbeat(c.Ref, c.After.Content())
	})
}

// The times that tell a missed wake-up from slow work. longestBackoff is above the longest delay of a
// work queue's default rate limiter. After a lull, a change that the operator did not make is a timeout.
const (
	longestBackoff = 1020 * time.Second
	lull           = 2 * time.Minute
)

func (j *judge) missedWork() ([]diff, Reason) {
	probe := j.probed()
	if probe == nil {
		return nil, Unfinished
	}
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

// beforeTimeout returns a time at which the cluster had converged after the user's last action, if
// another component changes it later. That component may have given up waiting for the operator, and
// a restart at the end of the run then finds nothing left to do. It returns 0 otherwise.
func (j *judge) beforeTimeout() time.Duration {
	steps := j.Trace.Steps
	var last time.Duration
	for i := max(0, j.history.lastStep); i < len(steps); i++ {
		s := &steps[i]
		if i > j.history.lastStep && !isSignificant(s) {
			continue
		}
		if i > j.history.lastStep && s.At-last > lull && j.ledger.actorOf(s.Point.Process) == byCluster && j.changesSpec(s) {
			return last + lull/2
		}
		last = s.At
	}
	return 0
}

// changesSpec reports whether a step, or one that follows within a lull, changes a custom resource of the user.
func (j *judge) changesSpec(from *engine.Step) bool {
	return slices.ContainsFunc(j.ledger.objects, func(o *object) bool {
		return o.isSpec() && slices.ContainsFunc(o.revisions, func(r *revision) bool {
			return r.step > given && j.Trace.Steps[r.step].At >= from.At && j.Trace.Steps[r.step].At < from.At+lull
		})
	})
}

// restartDiffs returns what the first restart changes, and the second one does not change again. What
// changes at every restart is a stamp, or a key that each process generates.
func (j *judge) restartDiffs(p *Probe) []diff {
	if !Wrote(p.Trace.Steps[p.First:p.Second], j.ledger.processes) {
		return nil
	}
	l := newLedger(p.Trace, j.ledger.processes)
	once := l.before(p.Second)
	again := (&comparison{expected: once, found: l.end(), later: true}).diffs()
	return where((&comparison{expected: l.before(p.First), found: once, later: true}).diffs(), func(d diff) bool {
		return !slices.ContainsFunc(again, func(other diff) bool { return other.key().role == d.key().role && other.Field == d.Field })
	})
}

// restartChanges reports whether a restart at the end of the run changes what d is about.
func (j *judge) restartChanges(d diff) bool {
	return j.probed() != nil && slices.ContainsFunc(j.restartDiffs(j.probed()), func(other diff) bool {
		return other.key().role == d.key().role && (other.Field == d.Field || other.Field == "")
	})
}

// changedByRestart returns what a restart changes that would not have changed without it. end is the
// time of the restart, or 0 for the end of the run.
func (j *judge) changedByRestart(p *Probe, end time.Duration) ([]diff, Reason) {
	diffs := where(j.unclaimed(j.restartDiffs(p)), func(d diff) bool { return !j.isSetUp(d) })
	if !j.anyByOperator(diffs) {
		return nil, ""
	}
	control := j.Again(Repeat{End: end, Wait: longestBackoff})
	if control.Broken {
		return nil, Unfinished
	}
	l := newLedger(control.Trace, j.ledger.processes)
	diffs = where(diffs, func(d diff) bool { return !happensAnyway(d, l, p.First) })
	if !j.anyByOperator(diffs) {
		return nil, ""
	}
	return diffs, ""
}

// isSetUp reports whether a difference is in an object that the operator sets up when it starts.
func (j *judge) isSetUp(d diff) bool {
	return slices.ContainsFunc(j.ledger.objects, func(o *object) bool { return o.startup && o.ref == d.Object }) &&
		slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool { return lost.ref == d.Object })
}

func (j *judge) anyByOperator(diffs []diff) bool {
	return slices.ContainsFunc(diffs, func(d diff) bool {
		if d.Field == "" {
			return true
		}
		by, _ := d.found.writer(d.Field)
		return by == byOperator
	})
}

// happensAnyway reports whether a run without a restart, from the given step on, makes the same change
// or keeps changing the same field.
func happensAnyway(d diff, l *ledger, from int) bool {
	changes := 0
	for _, o := range l.objects {
		if o.ref.Kind != d.Object.Kind || o.deleted < from || roleOf(o) != d.key().role {
			continue
		}
		if d.Field == "" {
			if d.Change == Missing && o.deleted != never || d.Change != Missing && o.created() >= from {
				return true
			}
			continue
		}
		for i, r := range o.revisions {
			if r.step < from {
				continue
			}
			value := r.fields().leaves[d.Field]
			if i == 0 || !equal(o.revisions[i-1].fields().leaves[d.Field], value) {
				changes++
			}
			if alike(value, d.Found, blur) || changes > 1 {
				return true
			}
		}
	}
	return false
}

// maxWrites is how many writes of a restart a message lists.
const maxWrites = 3

// describeWrites lists the requests of the first restart that changed the objects of diffs.
func (j *judge) describeWrites(p *Probe, diffs []diff) []string {
	lines := []string{"after the restart:"}
	for i := p.First; i < p.Second && len(lines) <= maxWrites; i++ {
		s := &p.Trace.Steps[i]
		changes := slices.ContainsFunc(s.Changes, func(c engine.Change) bool {
			return slices.ContainsFunc(diffs, func(d diff) bool { return d.Object == c.Ref })
		})
		line := "  " + s.Point.Name()
		if s.Exchange != nil && len(s.Exchange.Callers) > 0 {
			line += ", at " + s.Exchange.Callers[0]
		}
		if changes && j.ledger.actorOf(s.Point.Process) == byOperator && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}
