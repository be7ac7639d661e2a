// Package report turns results into text: a table, a matrix, JSON, JUnit XML.
// It knows results only: whoever has run something fills them in.
//
// All writers are pure: the same results give the same bytes, in the order of
// the results given.
package report

import (
	"slices"
	"time"
)

// Verdicts of a run, as Verdict and Expected hold them.
const (
	Pass = "pass"
	Fail = "fail"
)

// What a run's Status may say. A leak and a panic are findings that a scenario
// may expect; a run that is nondeterministic or hangs never has a verdict that
// counts.
const (
	Nondeterministic = "nondeterministic"
	Hung             = "hung"
	Leak             = "leak"
	Panic            = "panic"
)

// A Check is the outcome of one thing that had to hold.
type Check struct {
	Name    string        `json:"name"`
	OK      bool          `json:"ok"`
	Message string        `json:"message"` // what was expected and what was found; may have several lines
	At      time.Duration `json:"-"`       // virtual time since the start of the run
	// Where the check is written down; Line and Column count from 1, File is
	// empty for checks that every run makes by itself.
	File   string `json:"file,omitempty"`
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
}

// A Result is the outcome of one run: one scenario with one variant.
type Result struct {
	Scenario    string `json:"scenario"`
	Path        string `json:"path,omitempty"`
	Controller  string `json:"controller"`
	Variant     string `json:"variant"`
	Description string `json:"-"` // of the scenario
	About       string `json:"-"` // what the variant is, in a few words

	Verdict  string `json:"verdict"` // Pass or Fail
	Expected string `json:"expected"`
	// Unexpected says why the verdict differs from the one written down. It may
	// be set although Verdict equals Expected: red, but by another check.
	Unexpected string `json:"unexpected,omitempty"`

	Hash           uint64  `json:"-"` // of all that was observed
	VirtualSeconds float64 `json:"virtualSeconds"`
	Steps          int     `json:"steps"`
	Checks         []Check `json:"-"`

	Status string `json:"status,omitempty"` // empty, or one of the constants
	Detail string `json:"detail,omitempty"` // a stack, or what the watchdog saw; may have several lines
	Replay string `json:"replay,omitempty"` // the command that repeats the run
	Value  string `json:"-"`                // what stands in a matrix instead of the colour, if it is not empty
	// Schedule is the faults beyond those that the scenario has, a line each: of
	// a failure that a search found, the shortest.
	Schedule []string `json:"schedule,omitempty"`
	Remark   string   `json:"remark,omitempty"` // what a reader should know of a green run too
	Cast     string   `json:"-"`                // who was real in the scenario of a model
	// Cause is the ID of the cause that a search found, and Why are the sentences that
	// say how the faults led to the failure.
	Cause string   `json:"-"`
	Why   []string `json:"-"`
	// Answers have that and more, by what a reader asks.
	Answers *Answers `json:"-"`
	// CodeFile and CodeLine are where the code under test makes the difference, if that is known.
	CodeFile string `json:"-"`
	CodeLine int    `json:"-"`
	// Baseline is what a search's baseline says: why a failure is expected, or which causes are gone.
	Baseline []string `json:"baseline,omitempty"`
}

// Answers are what is said of a cause: why it is red, since when, and what to change.
type Answers struct{ Why, Since, Change []Answer }

// An Answer is a sentence, and the lines of code or of a file that it leads to.
type Answer struct {
	Text  string
	Lines []string
}

// AsExpected reports whether the run went as it is written down.
func (r Result) AsExpected() bool {
	switch r.Status {
	case Nondeterministic, Hung:
		return false
	}
	return r.Unexpected == "" && r.Verdict == r.Expected
}

// Green reports whether everything held, whatever was expected.
func (r Result) Green() bool {
	if r.Verdict != Pass || r.Status != "" {
		return false
	}
	return !slices.ContainsFunc(r.Checks, func(c Check) bool { return !c.OK })
}

func allAsExpected(rs []Result) bool { return surprises(rs) == 0 }

// surprises is how many runs went otherwise than written down.
func surprises(rs []Result) int {
	n := 0
	for _, r := range rs {
		if !r.AsExpected() {
			n++
		}
	}
	return n
}
