package bubble

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An inboxEntry is a message for the engine and, for a request or call, the state that waits for
// its answer.
type inboxEntry struct {
	protocol.Arrival
	exchange *exchange
}

// An inbox collects the programs' messages for the engine (requests, log lines, ...) until all
// goroutines are blocked. Its lock is never held while a goroutine blocks, so it cannot stop
// virtual time.
type inbox struct {
	mu      sync.Mutex
	posts   []inboxEntry
	spare   []inboxEntry
	wake    chan struct{}
	drained chan struct{} // closed by take to unblock goroutines that exceeded maxPendingNotes
	notes   int           // log lines and queue operations since the last take, weighted by length
	closed  bool
}

func newInbox() *inbox { return &inbox{wake: make(chan struct{}, 1), drained: make(chan struct{})} }

// maxPendingNotes limits the log lines and queue operations that may accumulate before all
// goroutines block. Healthy controllers stay below a tenth of it.
const maxPendingNotes = 20_000

// exceedsNoteLimit reports whether the log lines and queue operations among arrivals exceed
// maxPendingNotes, which blocks the goroutine that produced them.
func exceedsNoteLimit(arrivals []protocol.Arrival) bool {
	weight := 0
	for i := range arrivals {
		if arrivals[i].Kind == protocol.Note {
			weight += protocol.Weight(arrivals[i].Text)
		}
	}
	return weight > maxPendingNotes
}

// note counts a log line or queue operation, and stores it if keep is true. Beyond maxPendingNotes
// it blocks until the run loop has emptied the inbox. Otherwise a loop that only works on its queue
// would never block, and would exhaust memory. After the run has ended, exceeding the limit blocks
// forever.
func (b *inbox) note(p inboxEntry, keep bool) {
	b.mu.Lock()
	b.notes += protocol.Weight(p.Text)
	full, drained := b.notes > maxPendingNotes, b.drained
	b.mu.Unlock()
	if keep {
		b.add(p)
	}
	if full {
		<-drained
	}
}

// add queues a message for the engine and wakes the run loop. It returns false after close.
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

func (b *inbox) isEmpty() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.posts) == 0
}

// take empties the inbox and returns the entries in the deterministic order of byName. The result
// is valid until the next take.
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

// resolveCancels gives each Cancel the ID of the request that it cancels. If the engine has not
// seen that request yet, it drops both the request and the Cancel.
func resolveCancels(posts []inboxEntry) []inboxEntry {
	var dropped map[*exchange]bool
	for i := range posts {
		if posts[i].Kind != protocol.Cancel {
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

// noteRank returns the sort key that puts log lines before queue operations, because the lines
// explain the operations that follow.
func noteRank(p inboxEntry) string {
	if p.Source == protocol.SourceLog {
		return ""
	}
	return p.Source
}

// byName orders messages by all identifying fields; two that compare equal are interchangeable. The
// log lines or operations of one queue keep their original order only within a queue key (the sort
// is stable). Those of one key are causally ordered, but goroutines run concurrently, so a worker
// may take the first key of a watch event before or after the second key is added.
func byName(a, b inboxEntry) int {
	if c := cmp.Or(cmp.Compare(protocol.Rank[a.Kind], protocol.Rank[b.Kind]), strings.Compare(a.Process, b.Process)); c != 0 {
		return c
	}
	if a.Kind == protocol.Note {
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
