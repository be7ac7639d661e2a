package wire

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// StartProcess begins the point of every late start, where the point of a request has its actor.
const StartProcess = "start"

// A Listener is a sort of code that receives the events of objects. The values are stored in files.
type Listener string

// The values of Listener.
const (
	// OneController is a controller of controller-runtime, with all its watches. The manager's cache is not part of it.
	OneController Listener = "controller"
	// OneHandler is the event handlers that one goroutine adds to informers by itself.
	OneHandler Listener = "handler"
	// AllInformers is the informers of client-go outside a manager's cache. They start late together, as in a new process.
	AllInformers Listener = "informers"
)

// Listeners lists all values of Listener.
var Listeners = []Listener{OneController, OneHandler, AllInformers}

// A StartPoint names the start of a listener: "start: controller #2". N counts from 1, and leaves out what ended tests have
// started, so that the point is the same when its test runs alone. N is always 1 for AllInformers.
type StartPoint struct {
	Listener Listener
	N        int
}

func (p StartPoint) String() string {
	return StartProcess + ": " + string(p.Listener) + " #" + strconv.Itoa(p.N)
}

// ParseStartPoint is the inverse of StartPoint.String.
func ParseStartPoint(text string) (_ StartPoint, ok bool) {
	listener, number, _ := strings.Cut(strings.TrimPrefix(text, StartProcess+": "), " #")
	n, _ := strconv.Atoi(number) // a point with any other text differs from its String
	p := StartPoint{Listener(listener), n}
	return p, n > 0 && slices.Contains(Listeners, p.Listener) && p.String() == text
}

// A ListenerStart is a start that a run has seen.
type ListenerStart struct {
	StartPoint
	// Name is the work queue of OneController, or the user's function that adds OneHandler. It may be empty.
	Name string `json:",omitempty"`
}

// A PlannedStart makes a listener start late.
type PlannedStart struct {
	StartPoint
	// Delay counts from the beginning of Test, or from the usual start of the listener if that is later.
	Test  string
	Delay time.Duration
	// KeepsEvents is for a control run. The listener starts on time and collects every event, and only its work is late.
	KeepsEvents bool `json:",omitempty"`
}

// An AppliedStart is a late start that has had an effect. The listener starts At that time, unless its test ends earlier.
type AppliedStart struct {
	ListenerStart
	Delay, At time.Duration
}
