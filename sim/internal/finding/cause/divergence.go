package cause

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Divergence is a WriteDifference with its position in the two runs.
type Divergence struct {
	WriteDifference
	// Step is the index, in the failing run, of the extra write, or of the watch event that should have
	// led to the omitted write.
	Step int
	// Request is the step of the write, and requestIndex the index of that step. An omitted write is a step of the reference run.
	Request      *engine.Step
	requestIndex int

	// ordinal is the suffix, such as ", number 2", in the name of a repeated create.
	ordinal string
	// unknown holds the objects that were out of date in the cache at Step. True means that the cache had a stale version
	// of the object, and false that it lacked the object.
	unknown map[engine.Ref]bool
	// failedForGood reports that the cache was current, and that a request failed and never succeeded later.
	failedForGood bool
}

// Compare returns the first write in which a failing run differs from the reference run, and that has to do with the failed
// check. ok is false if the reference run fails too, or if both make the same writes and differ only in timing.
func (a *Analyzer) Compare(failing *run.Result) (d Divergence, ok bool) {
	d, ok = a.compareWrites(failing, allWrites)
	return focused(a, failing, a.FirstFailed(failing), d, ok)
}

// DiffersInWrites is like the result ok of Compare, whichever objects the failed check reads. An ID must not depend on those.
func DiffersInWrites(a *Analyzer, failing *run.Result) bool {
	_, differs := a.compareWrites(failing, allWrites)
	return differs
}

func allWrites(ours, _ []write) []write { return ours }

// compareWrites is like Compare for the writes of all objects. IDs come from its result. suspects selects the writes of one run that the other may lack.
func (a *Analyzer) compareWrites(failing *run.Result, suspects func(ours, theirs []write) []write) (d Divergence, ok bool) {
	if !a.reference.passes || a.outlivesLease(failing) {
		return d, false
	}
	if a.reference.end == nil {
		a.reference.writes, a.reference.end = a.writes(a.reference.steps)
	}
	passing, steps := a.reference.steps, failing.Trace.Steps
	ours, end := a.writes(steps)
	theirs, right := a.reference.writes, a.reference.end
	if a.neglectedObject != nil {
		isOther := func(w write) bool { return w.ref != *a.neglectedObject }
		ours = slices.DeleteFunc(ours, isOther)
		theirs = slices.DeleteFunc(slices.Clone(theirs), isOther)
	}
	omitted := firstMissing(suspects(theirs, ours), ours, end)
	made := firstMissing(slices.DeleteFunc(slices.Clone(suspects(ours, theirs)), func(d write) bool { return d.change == engine.Modified }), theirs, right)
	if made == nil && omitted == nil { // the final states agree, so look for a transient difference
		made, omitted = firstUnmatched(ours, theirs), firstUnmatched(theirs, ours)
	}
	if slices.ContainsFunc(failing.Failed(), endsRun) { // the run ended early, so later writes are missing anyway
		omitted = nil
	}
	switch {
	case made == nil && omitted == nil:
		return d, false
	case omitted == nil || made != nil && steps[made.step].At < passing[omitted.step].At:
		return newDivergence(a, made, true, steps), true
	}
	return newDivergence(a, omitted, false, steps), true
}

// newDivergence describes a write that only the failing run with the given steps makes, or else only the reference run.
func newDivergence(a *Analyzer, w *write, isMade bool, steps []engine.Step) (d Divergence) {
	if isMade {
		d = divergenceAt(w, steps)
		d.Step = w.step
		d.unknown = staleObjects(steps[:w.step], d.Process)
	} else {
		d = a.omission(w, steps)
	}
	d.narrow(a.reference.steps)
	d.Unknown = kindsOf(d.unknown)
	if len(d.Unknown) == 0 {
		d.Failed, d.failedForGood = a.firstFailure(steps, d.Process)
	}
	return d
}

// divergenceAt names a write that only the run with the given steps makes.
func divergenceAt(w *write, steps []engine.Step) Divergence {
	process := steps[w.step].Point.Process
	return Divergence{
		WriteDifference: WriteDifference{Process: process, Write: strings.TrimPrefix(w.name, process+": ")},
		Request:         &steps[w.step], requestIndex: w.step, ordinal: w.ordinal,
	}
}

// omission returns the divergence at a write of the reference run that the failing run with the given steps lacks. In the
// reference run, some watch event precedes that write. The process decides at the step of the failing run that delivers
// the same event.
func (a *Analyzer) omission(w *write, steps []engine.Step) Divergence {
	d, before := divergenceAt(w, a.reference.steps), a.reference.steps[:w.step]
	d.Omitted, d.Step = true, len(steps)-1
	if i := lastIndex(before, func(s engine.Step) bool { return s.Point.Process == d.Process && IsDelivery(&s) }); i >= 0 {
		same := sameDelivery(steps, before[:i+1])
		if same < 0 {
			d.Unheard = before[i].Point.Kind + " " + before[i].Point.Detail
			return d
		}
		d.Step = same
	}
	knows := eventCounts(steps[:d.Step+1], d.Process)
	d.unknown = map[engine.Ref]bool{}
	for ref, times := range eventCounts(before, d.Process) {
		if knows[ref] < times && watches(before, d.Process, ref.Kind) { // a process that only lists on demand has no cache
			d.unknown[ref] = knows[ref] > 0
		}
	}
	return d
}

// withoutSharedDeletions drops as many deletions of each object as the other run makes too. If only one run has
// the object in the end, a later creation or deletion is what differs.
func withoutSharedDeletions(ours, theirs []write) []write {
	shared := map[engine.Ref]int{}
	for _, w := range theirs {
		if w.change == engine.Deleted {
			shared[w.ref]++
		}
	}
	var rest []write
	for _, w := range ours {
		if w.change == engine.Deleted && shared[w.ref] > 0 {
			shared[w.ref]--
		} else {
			rest = append(rest, w)
		}
	}
	return rest
}

// narrow removes the stale objects from d.unknown if other objects are missing from the cache
// altogether, because a missing object is the more likely cause.
func (d *Divergence) narrow(steps []engine.Step) {
	for ref, old := range d.unknown {
		d.unknown[ref] = old || existedAtStart(steps, ref) // an object from the informer's initial list is stale, not missing
	}
	old := maps.Clone(d.unknown)
	maps.DeleteFunc(old, func(_ engine.Ref, old bool) bool { return !old })
	if len(old) < len(d.unknown) {
		maps.DeleteFunc(d.unknown, func(_ engine.Ref, old bool) bool { return old })
	}
}

// firstFailure names the request or call of a process that best explains a failing run. In order of
// preference, that is a write that the server commits late (no retry undoes such a write), the first
// failure that no retry repairs, or the first failure of any kind. A request that also fails in the
// reference run does not count. permanent is true only in the second case.
func (a *Analyzer) firstFailure(steps []engine.Step, process string) (first string, permanent bool) {
	for i := range steps {
		if s := &steps[i]; s.Point.Process == process && s.Point.Verb == engine.VerbCommit && s.At > s.Raised && len(s.Changes) > 0 {
			return strings.TrimPrefix(PointName(s.Point.Requested()), process+": "), false
		}
	}
	for i := range steps {
		s := &steps[i]
		if s.Point.Process != process || s.Point.Verb == engine.VerbDeliver || s.Point.Verb == engine.VerbCommit || !s.Failed() || a.failsInReference(s) {
			continue
		}
		name := strings.TrimPrefix(PointName(s.Point), process+": ")
		if !eventuallySucceeds(steps[i:]) {
			return name, true
		}
		first = cmp.Or(first, name)
	}
	return first, false
}

// failsInReference reports whether the reference run makes the request of a step too, and fails in it.
func (a *Analyzer) failsInReference(s *engine.Step) bool {
	at, there := a.reference.index[s.Point]
	return there && a.reference.steps[at].Failed()
}
