package faults

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/predict"
)

// batches returns schedules with many faults of one type, so that one run shows what each of them
// would cause alone. It alternates between lagging watches and failing writes, and ends with conflicts, outages of
// external systems and the relists of single watches. The few schedules that lose a Lease, restart on stale state or
// relist at every deletion come first.
func (g generator) batches(in windows) (all []fault.Schedule) {
	relistAll, relistEach := g.relists(in)
	all = slices.Concat(g.lostLeases(in), g.rewinds(in), relistAll)
	all = append(all, predict.Alternate(g.lateCaches(in), g.failedWrites(in))...)
	outages, _ := g.systemOutages(in)
	return slices.Concat(all, g.lastWrites(in, fault.ConcurrentWrite(true), "update"), outages, relistEach)
}

// candidateSteps yields the steps of the processes under test in the windows, from the given index
// on, each with its priority rank (see distances). It skips heartbeats (Leases and Events), and
// steps for which the scenario file already has a fault.
func (g generator) candidateSteps(from int, in windows) iter.Seq2[*engine.Step, int] {
	distance := g.distances()
	return func(yield func(*engine.Step, int) bool) {
		for i := range g.reference.steps[from:] {
			s := &g.reference.steps[from+i]
			turns := distance(s)
			if in.contain(s.At) && g.underTest[s.Point.Process] && turns < heartbeatDistance && !g.inScenarioSchedule(s.Point.String()) && !yield(s, turns) {
				return
			}
		}
	}
}

// maxFailedWrites is how many writes fail in one schedule. Each failure may double the queue's
// back-off.
const maxFailedWrites = 8

// failedWrites returns schedules in which the first attempt of each write of the processes under
// test fails: it is either rejected, or applied with its response lost.
func (g generator) failedWrites(in windows) (all []fault.Schedule) {
	var points []string
	for _, point := range g.firstWrites(in) {
		points = append(points, point.String())
	}
	for some := range slices.Chunk(points, maxFailedWrites) {
		for _, effect := range []engine.Effect{fault.Status(http.StatusInternalServerError), fault.Lost(true)} {
			var s fault.Schedule
			for _, point := range some {
				s = append(s, engine.Fault{Point: point, Effect: effect})
			}
			all = append(all, s)
		}
	}
	return all
}

// lastWrites returns schedules with a fault at the last write of each object in each window that has one of
// the verbs. An earlier failure is often repaired by an unrelated event.
func (g generator) lastWrites(in windows, effect engine.Effect, verbs ...string) []fault.Schedule {
	var all fault.Schedule
	place := map[write]int{}
	for s := range g.candidateSteps(g.firstUserStep(), in) {
		if !slices.Contains(verbs, s.Point.Verb) || len(s.Changes) == 0 {
			continue
		}
		w := write{in.index(s.At), s.Point.Name()}
		if _, known := place[w]; !known {
			place[w] = len(all)
			all = append(all, engine.Fault{Effect: effect})
		}
		all[place[w]].Point = s.Point.String()
	}
	return slices.Collect(slices.Chunk(all, maxFailedWrites))
}

// persistentFailures is how many times in a row a persistently failing write is rejected. It
// exceeds the number of unrelated watch events that would enqueue the key again and so hide a
// missing retry.
const persistentFailures = 6

// persistentlyFailingWrites returns schedules in which one write is rejected repeatedly, as when a
// webhook is down. A controller that swallows the error survives one rejection, because the next
// event makes it try again. Creates and deletes come first, because updates happen in every
// reconcile and share their code.
func (g generator) persistentlyFailingWrites(in windows) (all []fault.Schedule) {
	var whole, updates []engine.Point
	for _, point := range g.firstWrites(in) {
		if point.Verb == "create" || point.Verb == "delete" {
			whole = append(whole, point)
		} else {
			updates = append(updates, point)
		}
	}
	for _, point := range append(whole, updates...) {
		var schedule fault.Schedule
		for end := point.N + persistentFailures; point.N < end && !g.inScenarioSchedule(point.String()); point.N++ {
			schedule = append(schedule, engine.Fault{Point: point.String(), Effect: fault.Status(http.StatusInternalServerError)})
		}
		all = append(all, schedule)
	}
	return all
}

// firstUserStep returns the index of the first timeline event's step, or the number of steps.
// Earlier writes get no faults, because a process that fails to start several times comes up too
// late for the scenario.
func (g generator) firstUserStep() int {
	if i := slices.IndexFunc(g.reference.steps, func(s engine.Step) bool { return s.Point.Process == engine.User }); i >= 0 {
		return i
	}
	return len(g.reference.steps)
}

// A write identifies the requests with one name in one window.
type write struct {
	window int
	name   string
}

// firstWrites returns the writes of the processes under test that change something, follow the
// first timeline event, and are the first of their name in their window.
func (g generator) firstWrites(in windows) (all []engine.Point) {
	first := map[write]int{}
	for i := range g.reference.steps {
		if s := &g.reference.steps[i]; engine.IsWrite(s.Point.Verb) {
			w := write{in.index(s.At), s.Point.Name()}
			first[w] = cmp.Or(first[w], s.Point.N)
		}
	}
	for s := range g.candidateSteps(g.firstUserStep(), in) {
		if len(s.Changes) > 0 && first[write{in.index(s.At), s.Point.Name()}] == s.Point.N {
			all = append(all, s.Point)
		}
	}
	return all
}

// cacheLag is the delay of every event of a lagging watch. It exceeds most reconciles and most
// requeue intervals.
const cacheLag = 5 * time.Second

// lateCaches returns one schedule for each watch of the processes under test, in which all its
// events are delayed. Watches that deliver most of the process's own writes come first.
func (g generator) lateCaches(in windows) (all []fault.Schedule) {
	type cache struct {
		name   string
		own    int
		faults fault.Schedule
	}
	var caches []cache
	owners := watchedOwners(g.reference.steps)
	for s, turns := range g.candidateSteps(0, in) {
		if !cause.IsDelivery(s) {
			continue
		}
		name := threadOf(s.Point)
		at := slices.IndexFunc(caches, func(c cache) bool { return c.name == name })
		if at < 0 {
			at = len(caches)
			caches = append(caches, cache{name: name})
		}
		c := &caches[at]
		lag := cacheLag
		if owners.orphans(s) {
			lag = ownerLag
		}
		c.faults = append(c.faults, engine.Fault{Point: s.Point.String(), Delay: lag})
		if turns < 0 {
			c.own++
		}
	}
	slices.SortStableFunc(caches, func(a, b cache) int { return b.own - a.own })
	for _, c := range caches {
		all = append(all, c.faults)
	}
	return all
}
