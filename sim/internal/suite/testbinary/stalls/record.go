package stalls

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// keptVisits bounds the first of wire.SurveyedPlace.Visits, and keptLatest bounds wire.SyncSummary.Latest.
const keptVisits, keptLatest = 3, 8

// A syncRecord collects the wire.SyncSummary of one test.
//
// It never loops over a map and has no pointers as keys, because both would change the suite's own order of maps.
type syncRecord struct {
	staller
	timers timerRecord
	// choices is the count of the suite's random choices at the start of the test.
	choices uint64
	points  int
	counts  map[string]*int   // by the name of the point
	byID    map[int]*placeUse // by the ID of the place
	uses    []*placeUse
	latest  []visit
	// setUpStarts are the starts of goroutines just before the test.
	setUpStarts []wire.SurveyedPlace
	// extensions lengthens the timers of some places, which makes the test of a control run more patient.
	extensions map[string]time.Duration
	// conflicts is nil unless the run is a survey. clock is nil unless it is a survey, or the test has faults of the clock.
	conflicts *conflicts
	clock     *clockRecord
}

// A placeUse is what a test has done at one place.
type placeUse struct {
	*place
	// named counts the visits of all places with this one's name.
	named     *int
	count     int
	visits    []wire.StallSpot
	conflicts []wire.Conflict
	// midwayPlaces holds the ID of the rival's place for each of midways.
	midways      []wire.Conflict
	midwayPlaces []int
}

// A visit is one operation.
type visit struct {
	use       *placeUse
	n         int
	goroutine uint64
	at        time.Duration
}

func (v visit) described() wire.SyncVisit {
	return wire.SyncVisit{SyncPlace: v.use.SyncPlace, N: v.n, At: v.at}
}

// visit numbers an operation of the calling goroutine.
func (r *syncRecord) visit(p *place, now time.Duration) visit {
	use := r.byID[p.id]
	if use == nil {
		if r.counts[p.Name] == nil {
			r.counts[p.Name] = new(int)
		}
		use = &placeUse{place: p, named: r.counts[p.Name]}
		r.byID[p.id] = use
		r.uses = append(r.uses, use)
	}
	use.count++
	*use.named++
	v := visit{use, *use.named, patched.Goroutine(), now}
	if r.conflicts != nil {
		spot := r.conflicts.spotOf(v)
		use.visits = append(use.visits[:min(len(use.visits), keptVisits)], spot)
	}
	if p.OnTest && p.Verb != wire.SyncStart {
		r.latest = append(slices.Delete(r.latest, 0, len(r.latest)/keptLatest), v)
	}
	return v
}

func (r *syncRecord) summary(start int64) *wire.SyncSummary {
	s := &wire.SyncSummary{Points: r.points, Draws: choices != r.choices, Timers: r.timers.summary(start)}
	for _, v := range r.latest {
		s.Latest = append(s.Latest, v.described())
	}
	if r.conflicts == nil {
		return s
	}
	s.Readings = r.clock.readings()
	s.Places = r.setUpStarts
	for _, use := range r.uses {
		if use.electsLeader {
			continue
		}
		s.Places = append(s.Places, wire.SurveyedPlace{SyncPlace: use.SyncPlace, Count: use.count, Visits: use.visits, Conflicts: use.conflicts, Midways: use.midways})
	}
	return s
}
