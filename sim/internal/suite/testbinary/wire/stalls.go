package wire

import (
	"strconv"
	"strings"
	"time"
)

// StallProcess begins the point of every stall, where the point of a request has its actor.
const StallProcess = "goroutine"

// A SyncVerb says what a goroutine is about to do when it stalls. The values are stored in files.
type SyncVerb string

// The values of SyncVerb.
const (
	SyncLock    SyncVerb = "lock"
	SyncWait    SyncVerb = "wait"   // for a WaitGroup or a Cond
	SyncSignal  SyncVerb = "signal" // a WaitGroup or a Cond
	SyncSend    SyncVerb = "send"
	SyncReceive SyncVerb = "receive"
	SyncClose   SyncVerb = "close"
	SyncSelect  SyncVerb = "select"
	SyncResume  SyncVerb = "resume" // after a receive or select that has blocked
	SyncStart   SyncVerb = "start"  // the new goroutine of a go statement
	SyncSpawn   SyncVerb = "spawn"  // the old goroutine, after a go statement
	SyncSleep   SyncVerb = "sleep"
)

// SyncVerbs lists all values of SyncVerb.
var SyncVerbs = []SyncVerb{SyncLock, SyncWait, SyncSignal, SyncSend, SyncReceive, SyncClose, SyncSelect, SyncResume, SyncStart, SyncSpawn, SyncSleep}

// A SyncPoint names one operation of a test at which a goroutine can stall: "goroutine: lock in Queue.Get from worker #2".
// It names functions and no lines, so it survives edits of other functions.
type SyncPoint struct {
	// Name is the verb and the functions. N counts the operations of that name since the test has begun, from 1.
	Name string
	N    int
}

func (p SyncPoint) String() string { return StallProcess + ": " + p.Name + " #" + strconv.Itoa(p.N) }

// InSetUp ends the name of the start of a goroutine in a suite's set-up. Such a point belongs to the test that begins next.
const InSetUp = " (set-up)"

// IsInSetUp reports whether the point has InSetUp.
func (p SyncPoint) IsInSetUp() bool { return strings.HasSuffix(p.Name, InSetUp) }

// ParseSyncPoint is the inverse of SyncPoint.String.
func ParseSyncPoint(text string) (_ SyncPoint, ok bool) {
	rest, isStall := strings.CutPrefix(text, StallProcess+": ")
	name, number, _ := strings.Cut(rest, " #")
	n, err := strconv.Atoi(number)
	return SyncPoint{name, n}, isStall && err == nil && n > 0
}

// A StallPlan says which goroutines of one test stall, and what its clock does.
type StallPlan struct {
	Stalls []PlannedStall `json:",omitempty"`
	Noise  StallNoise     `json:",omitzero"`
	Clock  []ClockFault   `json:",omitempty"`
	// OnlyStalls saves the cost of observing anything but the operations that lead to Stalls. The run is the same, but
	// its SyncSummary is incomplete.
	OnlyStalls bool `json:",omitempty"`
	// Extensions lengthens the timers of a TimerUse.Place, which makes the test of a control run more patient.
	Extensions map[string]time.Duration `json:",omitempty"`
	// Pause is how long the suite of a control run waits before the test begins. The pause of a spec precedes all specs.
	Pause time.Duration `json:",omitempty"`
}

// A PlannedStall holds the goroutine that comes to a point.
type PlannedStall struct {
	SyncPoint
	Delay time.Duration
}

// StallNoise stalls goroutines at random points. The zero value stalls none.
type StallNoise struct {
	Seed uint64
	// Rate is the probability of a stall at the first visit of a place in the user's code: see SyncPlace.Weight.
	Rate float64
	// Longest bounds each stall, Total their sum, and Most their number.
	Longest, Total time.Duration
	Most           int
}

// A SyncPlace is a line at which goroutines synchronize, with the lines of the user's module that lead there.
type SyncPlace struct {
	Verb SyncVerb
	// Name is the verb and the functions, such as "lock in Queue.Get from Controller.work".
	Name string
	// Site is the innermost line outside the standard library. IsOwn reports that the line is in the user's module.
	Site  StackLine
	IsOwn bool `json:",omitempty"`
	// Stack holds the frames in the user's module, innermost first.
	Stack []StackLine `json:",omitempty"`
	// Line is the line that the place counts as. That is the innermost line of Stack, or else the innermost one in
	// client-go or controller-runtime, or else Site. A lock of a metrics library thus counts as the call that counts something.
	Line StackLine
	// IsForeign reports that Site is in another library than those two, and that Line is not.
	IsForeign bool `json:",omitempty"`
	// IsLeftover reports that a test which has ended has started the goroutine.
	IsLeftover bool `json:",omitempty"`
	// OnTest reports that the goroutine is the one that runs the test. Creator is the go statement of any other.
	OnTest  bool      `json:",omitempty"`
	Creator StackLine `json:",omitzero"`
}

// Weight returns the factor of StallNoise.Rate for the nth visit of a place. It falls with n, so that a loop does not get all stalls.
func (p *SyncPlace) Weight(n int) float64 {
	const libraryWeight = 0.25
	if len(p.Stack) == 0 {
		return libraryWeight / float64(n)
	}
	return 1 / float64(n)
}

// A SurveyedPlace is what one test has done at a place.
type SurveyedPlace struct {
	SyncPlace
	Count int
	// Visits holds the first few visits, and the last.
	Visits []StallSpot
	// Conflicts holds the first and the last conflict with each of some lines.
	Conflicts []Conflict `json:",omitempty"`
	// Midways holds the first few conflicts in which the rival goes on to another use at the same instant, each with
	// another place. The visit could come between those two uses.
	Midways []Conflict `json:",omitempty"`
}

// A StallSpot is one visit of a SurveyedPlace.
type StallSpot struct {
	// N counts the operations with the place's name since the test has begun, from 1.
	N  int
	At time.Duration
	// Goroutine numbers the goroutines of the test.
	Goroutine int
}

// A Conflict is a visit after which another goroutine has used the same lock or channel, without an order between the
// two. A stall that outlasts Gap would reverse them.
type Conflict struct {
	StallSpot
	Gap time.Duration
	// Rival is the SyncPlace.Line of the later use. RivalIsOwn reports that the line is in the user's module.
	Rival          StackLine
	RivalIsOwn     bool `json:",omitempty"`
	RivalGoroutine int
	// RivalPoint is the point of the later use. In a library it is the first point of the call, where the rival holds none
	// of that library's locks yet.
	RivalPoint SyncPoint
}

// A SyncVisit is one operation at a place.
type SyncVisit struct {
	SyncPlace
	N  int
	At time.Duration
}

// Point returns the name of the operation.
func (v *SyncVisit) Point() SyncPoint { return SyncPoint{v.Name, v.N} }

// An AppliedStall is a stall that has begun.
type AppliedStall struct {
	SyncVisit
	Delay time.Duration
	// Overtaker, if set, is the first operation of another goroutine on the same lock or channel during the stall.
	Overtaker *SyncVisit `json:",omitempty"`
}

// A TimerUse describes the timers that one test has set at one place.
type TimerUse struct {
	// Place identifies the line and its callers in all runs of a binary.
	Place string
	// Length is the shortest of their durations.
	Length  time.Duration
	Repeats bool `json:",omitempty"`
	// ByTest reports that the test's goroutine has set them, or a goroutine that a library has started from there.
	// InTestFile reports that the innermost line of the user's module is in a test file.
	ByTest, InTestFile bool `json:",omitempty"`
	// Firings counts those that have fired, and FiredAt is the last time at which one has, or 0.
	Firings int           `json:",omitempty"`
	FiredAt time.Duration `json:",omitempty"`
}

// A SyncSummary says how the goroutines of a test have synchronized, until the test's end or first failure.
type SyncSummary struct {
	// Places is set only for SearchSettings.SurveysStalls. It is in the order of the first visits.
	Places []SurveyedPlace `json:",omitempty"`
	// Readings is set only for SurveysStalls too. It has the first two readings of the clock at each place, and the last.
	Readings []SurveyedReading `json:",omitempty"`
	// Starts is set only for SurveysStalls too. It has the last start so far of each listener, also outside the test.
	Starts []ListenerStart `json:",omitempty"`
	// Points counts the operations, as a measure of the test's cost.
	Points int
	// IsParallel reports that the test, or one around it, has called Parallel.
	IsParallel bool `json:",omitempty"`
	// Draws reports that the test has drawn a random number or looped over a map.
	Draws  bool       `json:",omitempty"`
	Timers []TimerUse `json:",omitempty"`
	// Latest holds the last few operations of the test's own goroutine, oldest first.
	Latest []SyncVisit `json:",omitempty"`
}
