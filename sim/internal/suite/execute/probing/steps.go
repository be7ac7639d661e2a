package probing

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// begin does what the current step does at its start.
func (s *ProbeScript) begin() wire.ProbeOrder {
	switch s.current.Step {
	case wire.StepEnqueue, wire.StepEnqueueAgain:
		s.clusters.MarkEnqueue()
		return wire.ProbeOrder{Enqueue: true, Sleep: moment}
	case wire.StepCollect:
		s.clusters.StartCollectors(s.awaiting("the start of the garbage collector"))
	case wire.StepDelete:
		s.deleteTarget()
	case wire.StepRecreate:
		s.recreateTarget()
	case wire.StepDeleteRest:
		s.rest = s.objects.Where((*world.TrackedObject).IsOfTest)
	}
	return wire.ProbeOrder{Sleep: moment}
}

// proceed returns how long to sleep before the current step is looked at again, or 0 if that step has ended.
func (s *ProbeScript) proceed(now time.Duration) time.Duration {
	switch s.current.Step {
	case wire.StepSettle:
		return s.activity.pause(settling, now)
	case wire.StepPace:
		return s.activity.pace(now)
	case wire.StepLinger:
		return s.activity.pause(lingering, now)
	case wire.StepAwaitDeletion:
		return s.awaitDeletion(now)
	case wire.StepDeleteRest:
		return s.deleteRest(now)
	case wire.StepOutlast:
		if slices.ContainsFunc(s.objects.All(), (*world.TrackedObject).IsTerminating) {
			return s.activity.pause(outlasting, now)
		}
	}
	return 0
}

func (s *ProbeScript) deleteTarget() {
	s.target = s.objects.Target(s.probe.Target)
	if s.target == nil {
		s.giveUp("the test has no " + s.probe.Target.Kind + " at its stop")
		return
	}
	s.current.Target = s.target.Ref
	s.clusters.Delete(s.target.Creation.Cluster, s.target.Ref, s.awaiting("the deletion of "+s.target.String()))
}

func (s *ProbeScript) awaitDeletion(now time.Duration) time.Duration {
	if s.target.IsGone() {
		return 0
	}
	pause := s.activity.pause(betweenDeletions, now)
	if pause == 0 {
		s.giveUp("the deletion of " + s.target.String() + " does not finish without the garbage collector")
	}
	return pause
}

// recreateTarget creates the target as its creator did. The namesake also gets the last status, unless a controller writes
// that status: the test then stands in for a missing controller, which would give the namesake a status too.
func (s *ProbeScript) recreateTarget() {
	metadata := maps.Clone(jsonobj.Map(s.target.Creation.After.Content(), "metadata"))
	for _, name := range []string{"uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"} {
		delete(metadata, name)
	}
	content := jsonobj.WithKey(s.target.Creation.After.Content(), "metadata", metadata)
	status := s.target.Content()["status"]
	if s.target.ControllerOwnsStatus || jsonobj.Equal(status, content["status"]) {
		status = nil
	}
	s.current.Target = s.target.Ref
	s.clusters.Create(s.target.Creation.Cluster, s.target.Ref, content, status, s.awaiting("the creation of another "+s.target.String()))
}

func (s *ProbeScript) deleteRest(now time.Duration) time.Duration {
	if pause := s.activity.pause(betweenDeletions, now); pause > 0 {
		return pause
	}
	s.rest = slices.DeleteFunc(s.rest, func(o *world.TrackedObject) bool { return !o.MayBeDeleted() })
	if len(s.rest) == 0 {
		return 0
	}
	newest := s.rest[len(s.rest)-1]
	s.rest = s.rest[:len(s.rest)-1]
	s.activity.restart(now)
	// An object that stays may be the reason why another deletion waits, so a refusal ends the probe.
	s.clusters.Delete(newest.Creation.Cluster, newest.Ref, s.awaiting("the deletion of "+newest.String()))
	return moment
}
