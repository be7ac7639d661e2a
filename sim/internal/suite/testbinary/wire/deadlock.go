package wire

import (
	"fmt"
	"path"
	"slices"
)

// A Deadlock says who waits for whom when a test fails.
type Deadlock struct {
	// IsHang reports that the test never ends. Otherwise it has failed an assertion while other goroutines were blocked.
	IsHang bool `json:",omitempty"`
	Shape  DeadlockShape
	// Waits begins with the test, if that hangs. The wait for a lock precedes the wait of its holder.
	Waits []GoroutineWait
}

// A DeadlockShape says how the waits that cause a Deadlock depend on each other.
type DeadlockShape int

// The values of DeadlockShape, from the weakest evidence to the strongest.
const (
	// NoLock means that no lock explains the waits. A channel does not say who should have used it.
	NoLock DeadlockShape = iota
	// BlockedHolder means that the holder of a lock has long been waiting for a channel, a WaitGroup or a Cond.
	BlockedHolder
	// ExitedHolder means that a goroutine has ended without releasing a lock.
	ExitedHolder
	// LockCycle means that goroutines wait for each other's locks, or one for its own.
	LockCycle
)

// A HungTest is a test that was waiting at a timeout.
type HungTest struct {
	Test     Test
	Deadlock *Deadlock
}

// A GoroutinePlace is a goroutine and a line that it has come to.
type GoroutinePlace struct {
	// Goroutine is 0 for the goroutine of the test. The others are numbered within their Deadlock.
	Goroutine int
	// Site is the innermost line outside the standard library, if there is one. Stack holds the frames in the user's module.
	Site  StackLine
	Stack []StackLine `json:",omitempty"`
}

// A GoroutineWait is a blocked goroutine.
type GoroutineWait struct {
	GoroutinePlace
	Kind WaitKind
	// Holder is set for a lock whose holder is known.
	Holder *LockHolder `json:",omitempty"`
	// IsCause distinguishes the waits that form the Shape from those that only follow from it.
	IsCause bool `json:",omitempty"`
}

// A LockHolder is a goroutine with the line at which it has taken a lock.
type LockHolder struct {
	GoroutinePlace
	Reads bool `json:",omitempty"`
	// IsPending reports a writer that still waits for readers, and already keeps new ones out.
	IsPending bool `json:",omitempty"`
	HasExited bool `json:",omitempty"`
}

// A WaitKind says what a goroutine waits for.
type WaitKind int

// The values of WaitKind, in the order in which the patched runtime has them.
const (
	WaitsNot WaitKind = iota
	WaitsForMutex
	WaitsForWriter
	WaitsForReaders
	WaitsToSend
	WaitsToReceive
	WaitsInSelect
	WaitsForWaitGroup
	WaitsForCond
	WaitsForNothing
	WaitsInSleep
	WaitsOtherwise
)

// waitTexts has a verb for the place.
var waitTexts = [...]string{
	WaitsNot:          "runs at %s",
	WaitsForMutex:     "waits at %s for the lock",
	WaitsForWriter:    "waits at %s to read under the lock",
	WaitsForReaders:   "waits at %s for the lock",
	WaitsToSend:       "waits at %s to send on a channel",
	WaitsToReceive:    "waits at %s to receive from a channel",
	WaitsInSelect:     "waits at %s in a select",
	WaitsForWaitGroup: "waits at %s for a WaitGroup",
	WaitsForCond:      "waits at %s for a Cond",
	WaitsForNothing:   "waits at %s for a nil channel or in an empty select",
	WaitsInSleep:      "sleeps at %s",
	WaitsOtherwise:    "waits at %s",
}

// IsForLock reports whether the wait is for a Mutex or an RWMutex.
func (k WaitKind) IsForLock() bool {
	return k == WaitsForMutex || k == WaitsForWriter || k == WaitsForReaders
}

// Clauses describes each wait: "the test waits at f.go:1 for the lock that goroutine 1 has taken at g.go:2". d may be nil.
func (d *Deadlock) Clauses() (all []string) {
	if d == nil {
		return nil
	}
	for _, w := range d.Waits {
		all = append(all, w.who()+" "+fmt.Sprintf(waitTexts[w.Kind], w.where())+w.describeHolder())
	}
	return all
}

func (w GoroutineWait) describeHolder() string {
	h := w.Holder
	if h == nil {
		return ""
	}
	who := h.who()
	if h.Goroutine == w.Goroutine {
		who = "it"
	}
	verb := "taken"
	if h.IsPending {
		verb = "asked for"
	} else if h.Reads {
		verb = "taken for reading"
	}
	text := fmt.Sprintf(" that %s has %s at %s", who, verb, h.where())
	if h.HasExited {
		text += ", and has not released before its end"
	}
	return text
}

func (p GoroutinePlace) who() string {
	if p.Goroutine == 0 {
		return "the test"
	}
	return fmt.Sprint("goroutine ", p.Goroutine)
}

// where leaves out the folder of a library, which differs between machines.
func (p GoroutinePlace) where() string {
	if len(p.Stack) == 0 {
		return fmt.Sprintf("%s:%d (in %s)", path.Base(p.Site.File), p.Site.Line, p.Site.Function)
	}
	if p.Stack[0] != p.Site {
		return fmt.Sprintf("%s (in %s)", p.Stack[0], p.Site.Function)
	}
	return p.Site.String()
}

// Line returns the innermost line of the user's module, or else the Site.
func (p GoroutinePlace) Line() StackLine {
	if len(p.Stack) > 0 {
		return p.Stack[0]
	}
	return p.Site
}

// WithFiles returns a copy in which each file has another name. d may be nil.
func (d *Deadlock) WithFiles(rename func(string) string) *Deadlock {
	if d == nil {
		return nil
	}
	renamed := &Deadlock{IsHang: d.IsHang, Shape: d.Shape}
	for _, w := range d.Waits {
		w.GoroutinePlace = w.withFiles(rename)
		if w.Holder != nil {
			holder := *w.Holder
			holder.GoroutinePlace = holder.withFiles(rename)
			w.Holder = &holder
		}
		renamed.Waits = append(renamed.Waits, w)
	}
	return renamed
}

func (p GoroutinePlace) withFiles(rename func(string) string) GoroutinePlace {
	p.Site.File = rename(p.Site.File)
	p.Stack = slices.Clone(p.Stack)
	for i := range p.Stack {
		p.Stack[i].File = rename(p.Stack[i].File)
	}
	return p
}

// IsHang reports whether the failure is that the test never ends.
func (f *FailedAssertion) IsHang() bool { return f.Deadlock != nil && f.Deadlock.IsHang }
