package campaign

import (
	"hash/fnv"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxLateReplies is how many writes with the same name get a late reply. A loop may have thousands.
const maxLateReplies = 4

// A lesson is what the Learner knows about a scenario besides its checks.
type lesson struct {
	// learning reports that a task is learning the checks. passes is the outcome of that, and basis what they depend on.
	learning, passes bool
	basis            basis
	// wrong lists the kinds that end up wrong without any fault, and so cannot be compared.
	wrong []string
	// suspects are the schedules with which a search begins.
	suspects []fault.Schedule
	// shared is the end of the prefix that the scenario has in common with its sample's creation, or 0.
	shared   time.Duration
	searches *searches
	// earlier counts the writes in the searches from before the checks were last learned.
	earlier writeCount
}

// A writeCount says how many of the places that write have had a fault.
type writeCount struct{ faulted, all int }

// writes returns the count of the searches that have come furthest. A fault still counts if the checks were learned
// again after it, as they are when a late history adds a CRD.
func (l *lesson) writes() writeCount {
	if l.searches != nil {
		if faulted, all := l.searches.course.Writes(); all > 0 && faulted >= l.earlier.faulted {
			return writeCount{faulted, all}
		}
	}
	return l.earlier
}

// A basis is what the checks of a scenario depend on. With one more CRD, for example, the operator may create more
// objects. The zero value stands for checks that have not been learned.
type basis struct {
	learned, distrusted bool
	crds                int
	// podInputs counts the variables and files of the operator, which a later sample may have added to.
	podInputs int
}

func (l *Learner) basisOf(sc *history.Scenario) basis {
	o := l.Subject.Operator
	return basis{true, l.Subject.Distrusted[sc.Sample], len(o.CRDs), len(o.Pod.Env) + len(o.Pod.Files) + len(o.Pod.Image)}
}

func (l *Learner) lessonOf(sc *history.Scenario) *lesson {
	if l.lessons == nil {
		l.creations, l.lessons = map[*discover.Sample]uint64{}, map[*history.Scenario]*lesson{}
		l.needed = map[*discover.Sample][]check.Bound{}
	}
	if l.lessons[sc] == nil {
		l.lessons[sc] = &lesson{}
	}
	return l.lessons[sc]
}

// isOutdated reports whether the checks of a scenario have to be learned, perhaps again.
func (l *Learner) isOutdated(sc *history.Scenario) bool {
	return l.lessonOf(sc).basis != l.basisOf(sc)
}

// Ensure learns the checks of a scenario unless they are up to date, and saves a named scenario. It reports whether the
// scenario passes with its checks, and can therefore be searched.
func (l *Learner) Ensure(t *loop.T, sc *history.Scenario) (passes bool, err error) {
	known := l.lessonOf(sc)
	t.Await(func() bool { return !known.learning })
	for l.isOutdated(sc) && err == nil && !t.Stopped() {
		known.learning, known.basis = true, l.basisOf(sc)
		sc.Checks = oracle.Checks{Skipped: sc.Checks.Skipped}
		known.passes, err = l.learnAndExport(t, sc)
		known.learning = false
	}
	return known.passes, err
}

// noteReference records the reference run of a scenario whose checks are being learned. What earlier searches of the
// scenario found no longer holds.
func (l *Learner) noteReference(sc *history.Scenario, run *engine.Trace) {
	known := l.lessonOf(sc)
	known.earlier = known.writes()
	known.shared, known.suspects, known.searches = 0, nil, &searches{}
	prefix := hashBefore(run, history.FirstAction)
	switch creation, searched := l.creations[sc.Sample]; {
	case sc.OnlyCreates() && l.Folders.ReplacedByUser(sc.Name):
		delete(l.creations, sc.Sample)
	case sc.OnlyCreates():
		l.creations[sc.Sample] = prefix
	case searched && prefix == creation && len(sc.History.Steps) > 0 && sc.Previous == nil && !sc.Generated: // a generated history has SearchFrom
		known.shared = history.FirstAction
	}
}

// hashBefore returns a hash of the steps of a run before the given time.
func hashBefore(run *engine.Trace, limit time.Duration) uint64 {
	sum := fnv.New64a()
	var identity []byte
	for i := 0; i < len(run.Steps) && run.Steps[i].At < limit; i++ {
		identity = run.Steps[i].Identity(identity[:0])
		sum.Write(identity)
	}
	return sum.Sum64()
}

// suspectLateReplies examines the run of a scenario with the latency freshCache. If that run fails, the operator
// relies on getting the response to a write before the write's watch event. The search of the scenario then begins
// with a schedule that has the same order, which the search can shrink, explain and save. r may be nil.
func (l *Learner) suspectLateReplies(sc *history.Scenario, r *run.Result) {
	if r == nil || r.Status != run.Judged || !r.Red() {
		return
	}
	var late fault.Schedule
	for i := range r.Trace.Steps {
		s := &r.Trace.Steps[i]
		underTest := slices.ContainsFunc(r.Scenario.Controllers, func(c scenario.Controller) bool { return c.Name == s.Point.Process })
		if underTest && engine.IsWrite(s.Point.Verb) && s.Point.N <= maxLateReplies && len(s.Changes) > 0 && !cause.IsHeartbeat(s.Changes[0]) {
			late = append(late, engine.Fault{Point: s.Point.String(), Effect: fault.LateReply(freshCache.Answer)})
		}
	}
	if len(late) > 0 {
		l.lessonOf(sc).suspects = []fault.Schedule{late}
	}
}
