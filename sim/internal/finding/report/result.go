// Package report formats the results of runs as a table, a matrix, Markdown, GitHub annotations, JSON or JUnit XML. It does
// not run anything: callers fill in the Results.
//
// All writers are deterministic. The same results give the same bytes, in the order of the results.
package report

import (
	"slices"
	"time"
)

// The values of Result.Verdict and Result.Expected.
const (
	Pass = "pass"
	Fail = "fail"
)

// Unpatched is the Result.Variant of a source tree without patches.
const Unpatched = "none"

// The values of Result.Status. A scenario may expect a leak or a panic. A nondeterministic or hung
// run never has a valid verdict.
const (
	Nondeterministic = "nondeterministic"
	Hung             = "hung"
	Leak             = "leak"
	Panic            = "panic"
)

// A Check is the outcome of one check in one run.
type Check struct {
	Name    string        `json:"name"`
	OK      bool          `json:"ok"`
	Message string        `json:"message"` // the expected and the actual state; may have several lines
	At      time.Duration `json:"-"`       // virtual time since the start of the run
	// Vacuous reports that the check had nothing to evaluate, so its result proves nothing.
	Vacuous bool `json:"-"`

	// File, Line and Column locate the check's definition. Line and Column count from 1. File is
	// empty for built-in checks.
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
	Description string `json:"-"` // the scenario's description
	About       string `json:"-"` // a short description of the variant
	// Product is the name that headings have in place of Controller, if a pack knows the source tree. Variant is then a patch set.
	Product string `json:"-"`
	// KnownBug describes the bug of that product which explains the failed checks, or is "".
	KnownBug string `json:"-"`
	// IsTest reports that Scenario names a Go test or a spec, and Controller its package.
	IsTest bool `json:"-"`
	// IsOfSearchedSuite reports that Scenario names a package of tests. Variant holds the filters of its search, which a title omits.
	IsOfSearchedSuite bool `json:"-"`
	// Featured reports that the scenario has the label "featured", so the HTML page opens on its bug.
	Featured bool `json:"-"`

	Verdict  string `json:"verdict"` // Pass or Fail
	Expected string `json:"expected"`
	// Unexpected says how the run differs from the scenario's expected verdict. It can be set even
	// if Verdict equals Expected, when a different check failed.
	Unexpected string `json:"unexpected,omitempty"`
	// IsUntested reports that Unexpected is set only because a warning leaves the run without a verdict.
	IsUntested bool `json:"-"`

	Hash           uint64  `json:"-"` // the hash of the run's trace
	VirtualSeconds float64 `json:"virtualSeconds"`
	Steps          int     `json:"steps"`
	Checks         []Check `json:"-"`

	Status string `json:"status,omitempty"` // empty, Nondeterministic, Hung, Leak or Panic
	Detail string `json:"detail,omitempty"` // a stack trace or the watchdog's diagnosis; may have several lines
	Replay string `json:"replay,omitempty"` // the command that replays the run
	Value  string `json:"-"`                // if set, shown in the matrix instead of "red" or "green"
	// Schedule lists the faults injected in addition to the scenario's own, one per line. For a
	// finding of a search it is the shortest schedule that fails.
	Schedule []string `json:"schedule,omitempty"`
	Remark   string   `json:"remark,omitempty"` // a remark for the user that is shown even if the run passes
	Cast     string   `json:"-"`                // names the real controllers that replaced the scenario's built-in models
	// Cause is the ID of a finding's cause. Why explains, in sentences, how the faults led to the
	// failure.
	Cause string   `json:"-"`
	Why   []string `json:"-"`
	// Parting is set for a failing run if a write tells it from a run of the same scenario that passes.
	Parting *Parting `json:"parting,omitempty"`
	// Answers is the fuller explanation of a finding, grouped by question.
	Answers *Answers `json:"-"`
	// CodeFile and CodeLine locate the cause in the controller's code, if known.
	CodeFile string `json:"-"`
	CodeLine int    `json:"-"`
	// Baseline holds remarks from the search's baseline file of known findings: why a failure is
	// expected, or which known causes were not found.
	Baseline []string `json:"baseline,omitempty"`
	// Doubt says, for the run of a doubtful finding, what the finding needs and how to settle the doubt.
	Doubt []string `json:"doubt,omitempty"`
	// Advice is set for the run of a finding that fails nothing until it is saved. It says so, and names the finding.
	Advice string `json:"advice,omitempty"`
	// Warnings name the checks and stubs that tested nothing, and the inputs that the simulation ignores.
	Warnings []Warning `json:"warnings,omitempty"`
}

// Answers explains a finding: why the run fails, since when, and what to change.
type Answers struct{ Why, Since, Change []Answer }

// An Answer is one sentence and the lines of code or configuration that it refers to.
type Answer struct {
	Text  string
	Lines []string
}

// title names the run.
func (r Result) title() string {
	if r.IsTest {
		return OneLine(r.Controller) + " " + OneLine(r.Scenario)
	}
	if r.IsOfSearchedSuite {
		return OneLine(r.Scenario)
	}
	return RunTitle(r.Scenario, r.Product, r.Variant)
}

// RunTitle names a scenario and the code that runs it. product may be "".
func RunTitle(scenario, product, variant string) string {
	if product == "" {
		return OneLine(scenario) + ", variant " + OneLine(variant)
	}
	title := OneLine(scenario) + ", " + OneLine(product)
	if variant != Unpatched {
		title += " with the patch set " + OneLine(variant)
	}
	return title
}

// FailedChecks returns the names of the checks that have failed, each once.
func (r Result) FailedChecks() []string {
	names := []string{}
	for _, c := range r.Checks {
		if !c.OK && !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// AsExpected reports whether the run has the verdict that its scenario expects.
func (r Result) AsExpected() bool {
	switch r.Status {
	case Nondeterministic, Hung:
		return false
	}
	return r.Unexpected == "" && r.Verdict == r.Expected
}

// Green reports whether all checks passed, regardless of the expected verdict.
func (r Result) Green() bool {
	if r.Verdict != Pass || r.Status != "" {
		return false
	}
	return !slices.ContainsFunc(r.Checks, func(c Check) bool { return !c.OK })
}

func allAsExpected(rs []Result) bool { return countUnexpected(rs) == 0 }

// countUnexpected returns the number of unexpected results.
func countUnexpected(rs []Result) int {
	n := 0
	for _, r := range rs {
		if !r.AsExpected() {
			n++
		}
	}
	return n
}

func (r *Result) adviceLines() []string {
	if r.Advice == "" {
		return nil
	}
	return []string{r.Advice}
}
