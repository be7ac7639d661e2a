package fsnotify

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname
)

// The errors of the library. No queue overflows here.
var (
	ErrClosed           = errors.New("fsnotify: watcher already closed")
	ErrNonExistentWatch = errors.New("fsnotify: can't remove non-existent watch")
	ErrEventOverflow    = errors.New("fsnotify: queue or buffer overflow")
)

// scans has the function scanAll of each copy of this package, for lockstep to call.
//
//go:linkname scans vmreplay/watchers.scans
var scans []func() bool

// hostPath maps the program's paths to the host's. Watchers poll until lockstep sets it.
//
//go:linkname hostPath vmreplay/watchers.hostPath
var hostPath atomic.Pointer[func(string) string]

func init() { scans = append(scans, scanAll) }

const pollInterval = 100 * time.Millisecond

var (
	// mu guards watchers and the fields of each. Its holder never waits for another goroutine.
	mu       sync.Mutex
	watchers []*Watcher
)

// A Watcher reports changes to files.
type Watcher struct {
	Events chan Event
	Errors chan error

	isOpen                bool
	watches               []*watch
	pending               []Event
	wake, closing, closed chan struct{}
}

// NewWatcher returns a Watcher whose channels have no buffer.
func NewWatcher() (*Watcher, error) { return NewBufferedWatcher(0) }

// NewBufferedWatcher returns a Watcher with a buffer for some events. Like the library, it starts exactly one goroutine,
// because the random numbers of the caller's later goroutines depend on that count.
func NewBufferedWatcher(size uint) (*Watcher, error) {
	w := &Watcher{
		Events: make(chan Event, size), Errors: make(chan error), isOpen: true,
		wake: make(chan struct{}, 1), closing: make(chan struct{}), closed: make(chan struct{}),
	}
	w.lock()
	watchers = append(watchers, w)
	w.unlock()
	go w.deliver(w.Events, w.Errors)
	w.poll()
	return w, nil
}

// An Option is an argument of AddWith.
type Option func()

// WithBufferSize has no effect, as in the library on every system but Windows.
func WithBufferSize(int) Option { return nil }

// AddWith is Add.
func (w *Watcher) AddWith(name string, _ ...Option) error { return w.Add(name) }

// Add watches a file, or a folder and its entries, until it is removed or renamed.
func (w *Watcher) Add(name string) error {
	name = filepath.Clean(name)
	path := name
	if onHost := hostPath.Load(); onHost != nil {
		path = (*onHost)(name)
	}
	w.lock()
	defer w.unlock()
	if !w.isOpen {
		return ErrClosed
	}
	added, err := newWatch(name, path)
	if err != nil {
		return err
	}
	switch i := w.index(name); {
	case i < 0:
		w.watches = append(w.watches, added)
	case w.watches[i].self.id == added.self.id: // the earlier snapshot stays, so that no change is lost
		added.release()
	default:
		w.watches[i].release()
		w.watches[i] = added
	}
	return nil
}

// Remove ends a watch.
func (w *Watcher) Remove(name string) error {
	w.lock()
	defer w.unlock()
	if i := w.index(filepath.Clean(name)); i >= 0 {
		w.watches[i].release()
		w.watches = slices.Delete(w.watches, i, i+1)
	} else if w.isOpen {
		return fmt.Errorf("%w: %s", ErrNonExistentWatch, name)
	}
	return nil
}

// WatchList returns the watched names, or nil after Close.
func (w *Watcher) WatchList() (names []string) {
	w.lock()
	defer w.unlock()
	if w.isOpen {
		names = []string{}
	}
	for _, one := range w.watches {
		names = append(names, one.name)
	}
	return names
}

// Close ends all watches and closes the channels.
func (w *Watcher) Close() error {
	w.lock()
	wasOpen := w.isOpen
	for _, one := range w.watches {
		one.release()
	}
	w.isOpen, w.watches, w.pending = false, nil, nil
	watchers = slices.DeleteFunc(watchers, func(other *Watcher) bool { return other == w })
	w.unlock()
	if wasOpen {
		close(w.closing)
		close(w.wake)
		<-w.closed
	}
	return nil
}

func (w *Watcher) index(name string) int {
	return slices.IndexFunc(w.watches, func(one *watch) bool { return one.name == name })
}

// deliver sends the pending events, so that a scan never waits for the program.
func (w *Watcher) deliver(events chan<- Event, errs chan<- error) {
	defer close(w.closed)
	defer close(events)
	defer close(errs)
	for range w.wake {
		w.lock()
		batch := w.pending
		w.pending = nil
		w.unlock()
		orderAfterWrites()
		for _, e := range batch {
			select {
			case events <- e:
			case <-w.closing:
				return
			}
		}
	}
}

func (w *Watcher) poll() {
	w.lock()
	defer w.unlock()
	if w.isOpen && hostPath.Load() == nil {
		w.scan()
		time.AfterFunc(pollInterval, w.poll)
	}
}

// scanAll reports whether any watcher has new events.
func scanAll() (found bool) {
	mu.Lock()
	defer mu.Unlock()
	for _, w := range watchers {
		found = w.scan() || found
	}
	return found
}

// scan queues the changes since the last scan, and reports whether there are any.
func (w *Watcher) scan() bool {
	before := len(w.pending)
	for _, one := range w.watches {
		for _, e := range one.changes() {
			if !slices.Contains(w.pending[before:], e) { // a file and its folder may both be watched
				w.pending = append(w.pending, e)
			}
		}
	}
	w.watches = slices.DeleteFunc(w.watches, func(one *watch) bool { return one.self == nil })
	found := len(w.pending) > before
	if found && len(w.wake) == 0 {
		w.wake <- struct{}{}
	}
	return found
}
