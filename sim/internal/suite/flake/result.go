package flake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A FlakeVerdict says whether the log's failure was reproduced.
type FlakeVerdict string

// The values of FlakeVerdict, which docs/reference/verdict.md explains.
const (
	Reproduced         FlakeVerdict = "reproduced"
	FailsWithoutFaults FlakeVerdict = "fails-without-faults"
	OtherFailure       FlakeVerdict = "other-failure"
	NotReached         FlakeVerdict = "not-reached"
	NoVerdict          FlakeVerdict = "no-verdict"
)

func (v FlakeVerdict) result() verdict.ItemResult {
	switch v {
	case NotReached, OtherFailure:
		return verdict.Passed
	case Reproduced, FailsWithoutFaults:
		return verdict.Failed
	default:
		return verdict.Unfinished
	}
}

// searchKind returns the kind of the item in FlakeResult.Verdict.
func searchKind(o FlakeOutcome) verdict.Kind {
	if o.Finding != "" {
		return verdict.Finding
	}
	return verdict.Search
}

// A FlakeOutcome is the result of a search, without its findings.
type FlakeOutcome struct {
	Verdict FlakeVerdict `json:"verdict"`
	// Interrupted reports that a signal or the time limit ended the search.
	Interrupted bool   `json:"interrupted"`
	Runs        int    `json:"runs"`
	Test        string `json:"test"`
	Package     string `json:"package"`
	LinesMoved  bool   `json:"linesMoved"`
	// Finding is the ID of the finding that has the log's failure.
	Finding string `json:"finding,omitempty"`
	// OtherTests names the other failed tests of the log.
	OtherTests []string `json:"otherTests"`
}

// A FlakeResult is an outcome with its findings. The sections of its summary tell the outcome.
type FlakeResult struct {
	explore.SessionResult
	Outcome FlakeOutcome
	// Verdict has the search as its only item. Only the log's own failure fails it, so that git bisect can use the exit code.
	Verdict *verdict.Record
}

func (s *flakeSearch) note(label, text string, details ...string) {
	s.options.OnSection(render.Section{Label: label, Text: text, Details: details})
}

func (s *flakeSearch) linesMoved() bool { return len(s.assertions) > 0 && s.assertions[0].HasMoved }

// announce says what the search is for, so that the user can stop a wrong one before its build.
func (s *flakeSearch) announce() {
	c := s.choice
	s.note("input", c.Reading())
	s.note("test", fmt.Sprintf("%q", c.Name))
	s.note("package", testlog.Pattern(c.Dir)+scenariofiles.ShellArgs(s.options.goTestFlags(c.LocatedTest)))
	a := cmp.Or(cmp.Or(s.assertions...), &testlog.Assertion{})
	var lines []string
	for _, l := range a.Lines {
		lines = append(lines, l.String())
	}
	if text := strings.Trim(strings.Join(lines, ", called at ")+": "+briefGist(mask.Foreign(a.Text)), ": "); text != "" {
		s.note("failure", text)
	}
	switch {
	case c.DataRaces != nil:
		s.note("failure", "a data race", c.RacingAccesses()...)
	case c.Loose.HasMessage():
		s.note("failure", briefGist(mask.Foreign(c.Loose.Messages[0].Text)))
		s.note("note", "the report names no failing line, so the search is for its message anywhere in the test")
	case a.Lines == nil && a.Text == "":
		s.note("note", "the log names no line of this checkout, so any failure of the test counts")
	case a.Lines == nil:
		s.note("note", "the log names no failing line of this checkout, so the search is for this message anywhere in the test")
	case a.HasMoved && a.Text == "":
		s.note("note", "lines have moved since the log, which has no message, so any failure of the test in that file counts")
	case a.HasMoved:
		s.note("note", "lines have moved since the log, so the search is for this message anywhere in that file")
	}
	if len(c.others) > 0 {
		s.note("others", "the log has "+render.Plural(len(c.others), "other failure")+"; choose one with --test TEXT", few(c.others)...)
	}
}

// conclude decides the verdict, and tells it.
func (s *flakeSearch) conclude(found *races.SuiteReport, took time.Duration, interrupted bool) *FlakeResult {
	r := &FlakeResult{Outcome: FlakeOutcome{
		Interrupted: interrupted, Runs: int(s.runs.Load()), Test: s.name, Package: testlog.Pattern(s.choice.Dir), LinesMoved: s.linesMoved(), OtherTests: s.choice.others,
	}}
	var failures []races.Failed
	for _, race := range found.Races {
		f := races.Failed{Test: race.Test, Failure: race.Failure, Reason: "finding " + race.ID}
		failures = append(failures, f)
		if s.isReported(f) {
			r.Outcome.Finding = race.ID
		}
	}
	add := func(all []races.Failed, reason string) {
		for _, f := range all {
			f.Reason = cmp.Or(f.Reason, reason)
			failures = append(failures, f)
		}
	}
	add(found.Broken, "without any fault")
	add(found.Excused, "")
	add(found.Unsettled, "the search ended before its analysis")
	add(found.Unrepeatable, "the same schedule did not fail again")

	result, next := render.Section{Label: "result", Role: render.Outcome}, ""
	r.Outcome.Verdict, result.Text, next = s.judge(found, failures, r.Outcome.Finding, took.Round(100*time.Millisecond))
	timeout := timeoutIn(found)
	if timeout != nil {
		result.Details = explainTimeout(timeout)
	}
	r.Verdict = verdict.NewRecord()
	r.Verdict.Set(verdict.Item{Kind: searchKind(r.Outcome), Name: cmp.Or(r.Outcome.Finding, s.name)}, r.Outcome.Verdict.result(), result.Text)
	for _, f := range failures {
		result.Details = append(result.Details, s.describe(f))
	}
	r.Reports = []*finding.Report{findings.Report(found, s.name, s.options.Command)}
	r.Reports[0].Budget, r.Reports[0].Interrupted = s.options.Search.Budget, interrupted
	r.Summary = finding.Summarize(r.Reports)
	r.Summary.Nothing, r.Summary.Sections, r.Summary.Next = result.Text, []render.Section{result}, []string{next}
	for _, version := range found.Kubernetes {
		if !s.suite.NoCluster {
			r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: "server", Text: version.String()})
		}
	}
	hasNoRace := r.Outcome.Finding == "" || timeout != nil
	if found.Rounds > 0 && hasNoRace {
		text := render.Plural(found.Rounds, "schedule")
		if found.Stuck > 0 {
			text += fmt.Sprintf("; %d got stuck", found.Stuck)
		}
		r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: "tried", Text: text, Role: render.Outcome})
		if trials := findings.DescribeTrials(r.Reports[0].Suite); trials != "" {
			r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: "searched", Text: trials, Role: render.Background})
		}
		findings.AddCoverage(r.Summary, r.Reports[0], took)
	}
	return r
}

// timeoutIn returns the finding that needs a slow operation, or nil. A search has one only if no race gives the log's failure.
func timeoutIn(found *races.SuiteReport) *races.Race {
	for _, race := range found.Races {
		if race.IsTimeout {
			return race
		}
	}
	return nil
}

func explainTimeout(timeout *races.Race) []string {
	return append(slices.Clone(timeout.Trigger), "either the limit is too short for the machine that ran the test, or the operation is really that slow")
}

func (s *flakeSearch) isReported(f races.Failed) bool {
	return races.IsWithin(f.Test, s.name) && s.matches(&f.Failure)
}

// judge returns the verdict with its text, and the user's next step. id is that of the finding with the log's failure, or "".
func (s *flakeSearch) judge(found *races.SuiteReport, failures []races.Failed, id string, took time.Duration) (_ FlakeVerdict, text, next string) {
	longer := "search for longer with --for or with another --seed, in a checkout of the log's commit"
	command := "vmreplay test"
	if s.suite.NoCluster {
		command += " --simulate"
	} else {
		longer += "; vmreplay test --for also fails writes"
	}
	plain := command + scenariofiles.ShellArgs(append([]string{s.suite.Package()}, s.options.goTestFlags(s.choice.LocatedTest)...)) + " prints the output of a run without faults"
	switch isSearched := slices.Contains(found.Searched, s.name) && found.Stuck < found.Rounds; {
	case id != "" && slices.ContainsFunc(found.Broken, s.isReported):
		return FailsWithoutFaults, fmt.Sprintf("reproduced in %v: the test fails as in the log without any fault", took), "vmreplay show " + id + " prints every step"
	case timeoutIn(found) != nil:
		return Reproduced, fmt.Sprintf("reproduced in %v, but only with an operation that is slower than the test's limit", took),
			"raise the limit, or find out why the operation is slow; vmreplay show " + id + " prints every step"
	case id != "":
		return Reproduced, fmt.Sprintf("reproduced in %v", took), "vmreplay show " + id + " prints every step"
	case slices.ContainsFunc(found.Broken, s.isReported):
		return FailsWithoutFaults, "the test fails as in the log without any fault, so it was not searched", plain
	case slices.ContainsFunc(failures, s.isReported):
		return Reproduced, fmt.Sprintf("reproduced in %v, but without a finding", took), longer
	case !isSearched && len(found.Broken) > 0:
		return NoVerdict, "not searched: the run without faults has another failure", plain
	case found.NoVerdict != "":
		return NoVerdict, "not searched: " + found.NoVerdict, plain
	case !isSearched && slices.Contains(found.Unvaried, s.name):
		return NotReached, "not reproduced: the test passes, and has " + findings.WhyUnvaried, "look for a cause outside the test, such as a file, the date or an earlier test"
	case !isSearched && !findings.HasTrials(found) && found.Rounds == 0:
		return NoVerdict, "not searched: the suite skips the test; set the variables and flags that CI sets", plain
	case !isSearched:
		return NoVerdict, "not searched: no run with faults has finished the test", longer
	case found.Stuck > 0:
		return NoVerdict, "not reproduced, but a run with faults got stuck, so a fault may make the code spin", longer
	case len(failures) > 0 && s.choice.Loose.HasMessage():
		return OtherFailure, fmt.Sprintf("not reproduced in %v: found only a failure without the text at %s", took, s.choice.Loose.Messages[0].At),
			"if that text is not the test's message, pass only the test's name; otherwise " + longer
	case len(failures) > 0:
		return OtherFailure, fmt.Sprintf("not reproduced in %v: found only another failure", took), longer
	}
	return NotReached, fmt.Sprintf("not reproduced in %v", took), longer
}

// describe says how a failure relates to that of the log.
func (s *flakeSearch) describe(f races.Failed) string {
	hasText := slices.ContainsFunc(s.assertions, func(a *testlog.Assertion) bool { return a.HasText(f.Failure.Message) })
	hasSameMessage := hasText || s.assertions == nil || f.Failure.DataRace != nil
	at, message := "", briefGist(f.Failure.Message)
	if f.Failure.Place != (wire.StackLine{}) {
		at = " at " + f.Failure.Place.String()
	}
	switch {
	case !races.IsWithin(f.Test, s.name):
		return fmt.Sprintf("%q fails%s (%s): %s", f.Test.Name, at, f.Reason, message)
	case s.isReported(f) && hasSameMessage:
		return fmt.Sprintf("the log's failure%s (%s)", at, f.Reason)
	case s.isReported(f):
		return fmt.Sprintf("the log's failure%s (%s), with another message: %s", at, f.Reason, message)
	case hasText && s.assertions[0].Text != "":
		return fmt.Sprintf("another failure%s (%s) has the log's message: it may be the same one if lines have moved", at, f.Reason)
	}
	return fmt.Sprintf("another failure%s (%s): %s", at, f.Reason, message)
}

// keep remembers all findings, saves the reproduced one on request, and replays them for the report files.
func (s *flakeSearch) keep(ctx context.Context, r *FlakeResult, found *races.SuiteReport) {
	if r.Outcome.Finding == "" { // the report files need the verdict in any case
		whole := report.Result{Scenario: s.name, Path: r.Reports[0].Path, Controller: "suite", Verdict: report.Pass, Expected: report.Pass}
		if !r.Verdict.Passed() {
			whole.Verdict, whole.Unexpected = report.Fail, r.Summary.Nothing
		}
		r.Runs = []page.Run{{Result: whole}}
	}
	for _, race := range found.Races {
		r.Unsaved = errors.Join(r.Unsaved, racefile.Remember(s.suite, race))
		if s.options.Save && race.ID == r.Outcome.Finding {
			path, err := racefile.Of(s.suite, race).Save()
			r.Unsaved = errors.Join(r.Unsaved, err)
			if err == nil {
				saved := render.Section{Label: "saved", Text: userfile.Relative(path) + ", which each vmreplay test now replays", Role: render.Outcome}
				r.Summary.Sections = append(r.Summary.Sections, saved)
			}
		}
		if s.options.NeedsRuns && ctx.Err() == nil {
			runs, err := racefile.Runs(ctx, s.options.Search.Run, s.suite, race)
			r.Runs, r.Unsaved = append(r.Runs, runs...), errors.Join(r.Unsaved, err)
		}
	}
}

// briefGist returns a message on one short line.
func briefGist(message string) string {
	const limit = 200
	return findings.Gist(racefile.Brief(message), limit)
}

// few shortens a list for the screen.
func few(lines []string) []string {
	const limit = 5
	return abridge.Lines(lines, limit)
}
