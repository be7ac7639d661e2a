package guest

import (
	"slices"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

const (
	// keptVisits bounds the lists of a wire.SurveyedPlace, and keptLatest bounds wire.SyncSummary.Latest.
	keptVisits, keptLatest = 3, 8
	// maxObjects bounds the locks and channels that a record keeps alive.
	maxObjects = 50_000
)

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
	// lastUsers is nil unless the run is a survey. Its key is the address of a lock or channel.
	lastUsers map[uintptr]objectUse
}

// A placeUse is what a test has done at one place.
type placeUse struct {
	*place
	// named counts the visits of all places with this one's name.
	named             *int
	count             int
	visits, contended []int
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

type objectUse struct {
	visit
	// object is kept alive, so that no other object gets its address at a time that the garbage collector chooses.
	object unsafe.Pointer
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
	v := visit{use, *use.named, goroutine(), now}
	use.visits = append(use.visits[:min(len(use.visits), keptVisits)], v.n)
	if p.OnTest && p.Verb != wire.SyncStart {
		r.latest = append(slices.Delete(r.latest, 0, len(r.latest)/keptLatest), v)
	}
	return v
}

// touch records that an operation uses a lock or channel. If another goroutine has used it last, a stall of that goroutine
// would reverse the order of the two.
func (r *syncRecord) touch(v visit, object unsafe.Pointer) {
	if r.lastUsers == nil {
		return
	}
	previous, isUsed := r.lastUsers[uintptr(object)]
	if !isUsed && len(r.lastUsers) >= maxObjects {
		return
	}
	r.lastUsers[uintptr(object)] = objectUse{v, object}
	if !isUsed || previous.goroutine == v.goroutine {
		return
	}
	if use := previous.use; len(use.contended) < keptVisits && !slices.Contains(use.contended, previous.n) {
		use.contended = append(use.contended, previous.n)
	}
}

func (r *syncRecord) summary(start int64) *wire.SyncSummary {
	s := &wire.SyncSummary{Points: r.points, Draws: choices != r.choices, Timers: r.timers.summary(start)}
	for _, v := range r.latest {
		s.Latest = append(s.Latest, v.described())
	}
	if r.lastUsers == nil {
		return s
	}
	for _, use := range r.uses {
		s.Places = append(s.Places, wire.SurveyedPlace{SyncPlace: use.SyncPlace, Count: use.count, Visits: use.visits, Contended: use.contended})
	}
	return s
}
