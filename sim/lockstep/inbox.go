package lockstep

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"
)

// An inboxEntry is an arrival and the exchange that waits for its answer, if any.
type inboxEntry struct {
	Arrival
	exchange *exchange
}

// An inbox collects the arrivals between two quiescent points. Its lock is never held while a
// goroutine blocks, so it cannot stop virtual time.
type inbox struct {
	mu      sync.Mutex
	posts   []inboxEntry
	spare   []inboxEntry
	wake    chan struct{}
	drained chan struct{} // closed by the next take after the note limit was exceeded
	notes   int           // total weight of the notes since the last take
	closed  bool
}

func newInbox() *inbox { return &inbox{wake: make(chan struct{}, 1), drained: make(chan struct{})} }

// maxPendingNotes limits the notes between two quiescent points. Healthy controllers stay below a
// tenth of it.
const maxPendingNotes = 20_000

// exceedsNoteLimit reports whether these arrivals blocked a goroutine by exceeding maxPendingNotes.
func exceedsNoteLimit(arrivals []Arrival) bool {
	weight := 0
	for i := range arrivals {
		if arrivals[i].Kind == Note {
			weight += Weight(arrivals[i].Text)
		}
	}
	return weight > maxPendingNotes
}

// note adds a note if keep is true, and counts it in any case. Beyond maxPendingNotes it blocks
// until the root goroutine has taken the notes. Otherwise a loop that only works on its queue would
// never let the bubble become quiescent and would exhaust memory. After the run has ended, it then
// blocks forever.
func (b *inbox) note(p inboxEntry, keep bool) {
	b.mu.Lock()
	b.notes += Weight(p.Text)
	full, drained := b.notes > maxPendingNotes, b.drained
	b.mu.Unlock()
	if keep {
		b.add(p)
	}
	if full {
		<-drained
	}
}

// add adds an arrival and wakes the root goroutine. It returns false after close.
func (b *inbox) add(p inboxEntry) bool {
	b.mu.Lock()
	if b.closed {
		b.mu.Unlock()
		return false
	}
	b.posts = append(b.posts, p)
	b.mu.Unlock()
	select {
	case b.wake <- struct{}{}:
	default:
	}
	return true
}

// take empties the inbox and returns the entries sorted by name. The result is valid until the next
// take.
func (b *inbox) take() []inboxEntry {
	b.mu.Lock()
	posts := b.posts
	b.posts, b.spare = b.spare[:0], posts
	if b.notes > maxPendingNotes {
		close(b.drained)
		b.drained = make(chan struct{})
	}
	b.notes = 0
	b.mu.Unlock()
	select {
	case <-b.wake:
	default:
	}
	posts = resolveCancels(posts)
	if len(posts) > 1 {
		slices.SortStableFunc(posts, byName)
	}
	return posts
}

// resolveCancels gives each Cancel the ID of its exchange. If the engine has not seen that exchange
// yet, it drops both the request and the Cancel.
func resolveCancels(posts []inboxEntry) []inboxEntry {
	var dropped map[*exchange]bool
	for i := range posts {
		if posts[i].Kind != Cancel {
			continue
		}
		if posts[i].ID = posts[i].exchange.id; posts[i].ID == 0 {
			if dropped == nil {
				dropped = make(map[*exchange]bool)
			}
			dropped[posts[i].exchange] = true
		}
	}
	if dropped == nil {
		return posts
	}
	return slices.DeleteFunc(posts, func(p inboxEntry) bool { return p.exchange != nil && dropped[p.exchange] })
}

func (b *inbox) close() {
	b.mu.Lock()
	b.closed, b.posts = true, nil
	close(b.drained) // let blocked goroutines finish; one that exceeds the limit again blocks forever
	b.drained, b.notes = make(chan struct{}), 0
	b.mu.Unlock()
}

// rank orders the arrivals of one instant so that those that explain others come first.
var rank = map[ArrivalKind]int{Note: 0, Panic: 1, Exit: 2, Cancel: 3, Call: 4, Request: 5}

// noteRank orders the sources of notes. Log lines come first, because they explain the queue
// operations that follow.
func noteRank(p inboxEntry) string {
	if p.Source == SourceLog {
		return ""
	}
	return p.Source
}

// byName orders arrivals by all identifying fields; two that compare equal are interchangeable.
// Notes of one source keep their original order only within a key (the sort is stable). The notes
// of one key are causally ordered, but goroutines run concurrently, so a worker may take the first
// key of a watch event before or after the second key is added.
func byName(a, b inboxEntry) int {
	if c := cmp.Or(cmp.Compare(rank[a.Kind], rank[b.Kind]), strings.Compare(a.Process, b.Process)); c != 0 {
		return c
	}
	if a.Kind == Note {
		return cmp.Or(strings.Compare(noteRank(a), noteRank(b)), strings.Compare(a.Key, b.Key))
	}
	return cmp.Or(
		cmp.Compare(a.ID, b.ID),
		strings.Compare(a.Method, b.Method),
		strings.Compare(a.Path, b.Path),
		strings.Compare(a.System, b.System),
		strings.Compare(a.Op, b.Op),
		slices.Compare(a.Args, b.Args),
		bytes.Compare(a.Body, b.Body),
		strings.Compare(a.Text, b.Text),
	)
}
