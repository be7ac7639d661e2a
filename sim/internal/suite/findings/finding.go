package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Without --verbose, a finding shows that many characters of the suite's message.
const maxMessage = 300

// Finding returns a race as the reports have it.
func Finding(s *suite.BuiltSuite, r *races.Race) *finding.Finding {
	message := racefile.Portable(r.Failure.Message, s.Module.Dir)
	stated := &finding.Statement{
		ID: r.ID, Cause: cause.Cause{Check: r.Class.Text()},
		Account: render.Account{Title: TitleOf(r), Effect: []string{failureOf(r.Test, &r.Failure), Gist(racefile.Brief(message), maxMessage)}, Conduct: conductOf(r)},
	}
	if r.Advice != "" || r.Schedule.Probe != nil || r.IsOutsideTests { // no test fails
		stated.Account.Effect = []string{Gist(message, maxMessage)}
	}
	if c := r.Cause; c.File != "" {
		stated.Code = cause.Suspects{{What: "the cause", At: positions(c)}}
		stated.Account.Source = render.Quote(userfile.Relative(s.Module.Absolute(c.File)), c.Line, c.Function)
	}
	for _, side := range r.Sides {
		if len(side.Stack) > 0 {
			stated.Code = append(stated.Code, cause.CodeAction{What: side.Text, At: positions(side.Stack...)})
		}
	}
	e := &finding.Evidence{Stated: stated, Trigger: briefTrigger(r), Message: message, Replay: ReplayCommand(r.ID)}
	if len(e.Trigger) < len(r.Trigger) {
		e.Why = "The whole trigger: " + strings.Join(r.Trigger, "; ") + "."
	}
	if r.IsUnfinished {
		e.Omitted = finding.Shrinking
	}
	f := finding.New(e)
	f.Runs = max(r.Runs, 1)
	f.First = r.First
	// Each entry of that list needs a delay or an effect, so only the trigger and the file have the faults without either.
	isBare := func(f engine.Fault) bool { return f.Delay == 0 && f.Effect == nil }
	f.Schedule = append(f.Schedule, slices.DeleteFunc(r.Schedule.Faults(), isBare)...)
	for _, place := range stated.Code {
		if len(place.At) > 1 {
			f.Why = append(f.Why, place.What+" at "+strings.Join(place.At, ", called at "))
		}
	}
	f.Race = &finding.RaceDetails{
		Class: string(r.Class), Test: r.Test.Name, OtherTests: slices.Sorted(slices.Values(r.Also)), BadLuck: r.Schedule.BadLuck().Seconds(), YAML: racefile.Of(s, r).Text(),
	}
	f.Race.NeedsError = r.Schedule.HasErrors()
	f.Race.Alias = r.OtherIDs.Alias
	f.FormerIDs = append(f.FormerIDs, r.Identity().AsReported().Former...)
	f.Race.DecidedBy = r.DecidedBy
	f.Race.Rule = string(r.Verdict.Rule)
	if label := r.ClassText(); label != r.Class.Text() {
		f.Race.Label = label
	}
	if r.Failure.Place.File != "" {
		f.Race.FailsAt = r.Failure.Place.String()
	}
	for _, place := range r.AlsoAt {
		f.Race.AlsoFailsAt = append(f.Race.AlsoFailsAt, place.String())
	}
	slices.Sort(f.Race.AlsoFailsAt)
	return f
}

// Describe returns a race as people read it.
func Describe(s *suite.BuiltSuite, r *races.Race) *render.Description {
	return newReport(s).View(Finding(s, r))
}

// newReport returns the report of a suite in which nothing was found.
func newReport(s *suite.BuiltSuite) *finding.Report {
	r := explore.SingleRun(s.Package(), suite.RelativeTo(userfile.Absolute("."), s.Dir), variantOf(s), s.Seed)
	r.Suite = new(finding.SuiteDetails)
	r.Module, r.Bound, r.Schedules, r.Findings = userfile.Relative(s.Module.Dir), "0s", finding.PhaseCounts{}, []finding.Finding{}
	return r
}

// Report returns the search for one test of a suite, which command repeats. It has no notes.
func Report(found *races.SuiteReport, name, command string) *finding.Report {
	r := newReport(found.Suite)
	r.Variant = name
	countSearch(r, found, command)
	for _, race := range found.Races {
		f := Finding(found.Suite, race)
		f.Account.Search = command
		r.Findings = append(r.Findings, *f)
	}
	return r
}

func countSearch(r *finding.Report, found *races.SuiteReport, command string) {
	s := r.Suite
	r.Schedules.Random, s.Command = found.Rounds, command
	s.Tests = len(found.Searched)
	s.Stuck = found.Stuck
	countTrials(s, found.Trials)
	s.Probes = found.Probes.Planned
	s.ProbesTried = found.Probes.Tried
	s.FurtherProbes = found.Probes.Further
	s.NotProbed = found.Probes.NotProbed
	s.RoundsLeft = found.RoundsLeft
	s.Unvaried = len(found.Unvaried)
}

// allTests is the variant of a suite that runs without a filter.
const allTests = "all"

// variantOf returns the filters of a suite. They tell two searches of one package apart.
func variantOf(s *suite.BuiltSuite) string {
	others := s.ReplayArgs()
	filters := slices.DeleteFunc(s.SearchArgs(), func(arg string) bool { return slices.Contains(others, arg) && suite.FlagName(arg) != "test.short" })
	return cmp.Or(strings.Join(filters, " "), allTests)
}

// ReplayCommand returns the command that replays a finding.
func ReplayCommand(idOrFile string) string { return render.ReplayInSuite(idOrFile) }

// Announcement describes a finding in one line, for the moment at which the search has made it.
func Announcement(r *races.Race) string {
	title := TitleOf(r) + AtPlace(r.Failure.Place)
	if r.Schedule.Probe != nil {
		return fmt.Sprintf("found %s, by a probe: %s", r.ID, render.AsQuestion(title))
	}
	return fmt.Sprintf("found %s, %s: %s", r.ID, r.ClassText(), title)
}

// maxTitle is how many characters of a test's name fit on one line with the class and the ID of a finding.
const maxTitle = 50

// shortName leaves out the middle of a long name. The start names the test or the outermost container, and the end the spec or subtest.
func shortName(name string) string {
	letters := []rune(strings.Join(strings.Fields(name), " "))
	if len(letters) <= maxTitle {
		return string(letters)
	}
	const gaps = " /_"
	start := string(letters[:maxTitle/2])
	if gap := strings.LastIndexAny(start, gaps); gap > len(start)/3 {
		start = start[:gap+1]
	}
	end := string(letters[len(letters)-maxTitle+utf8.RuneCountInString(start)+1:])
	if gap := strings.IndexAny(end, gaps); gap >= 0 && gap < len(end)/2 {
		end = end[gap:]
	}
	return start + "…" + end
}

// TitleOf returns the title of a finding.
func TitleOf(r *races.Race) string {
	name := `"` + shortName(r.Test.Name) + `"`
	if r.IsOutsideTests {
		return "the suite fails outside its tests"
	}
	if r.Advice != "" {
		return r.Advice + " in " + name
	}
	if r.Schedule.Probe != nil {
		return cmp.Or(r.Verdict.Title, string(r.Verdict.Rule)+" in "+name)
	}
	if r.Failure.DataRace != nil {
		return name + " has a data race"
	}
	return name + " fails"
}

// failureOf says where a test fails. It repeats the name if the title has only a part of it.
func failureOf(t wire.Test, f *wire.FailedAssertion) string {
	subject := "the " + string(cmp.Or(t.Kind, wire.GoTest))
	if shortName(t.Name) != t.Name {
		subject += ` "` + t.Name + `"`
	}
	return subject + " fails" + AtPlace(f.Place)
}

// AtPlace returns the words that follow a verb to name its line, or "" if the line is unknown.
func AtPlace(place wire.StackLine) string {
	if place.File == "" {
		return ""
	}
	return " at " + place.String()
}

func conductOf(r *races.Race) (lines []string) {
	for i, side := range r.Sides {
		switch {
		case len(r.Sides) == 1, i == 0 && r.Schedule.Probe != nil:
			lines = append(lines, side.String())
		case i == 0:
			lines = append(lines, "first "+side.String())
		default:
			lines = append(lines, "then "+side.String())
		}
	}
	lines = append(lines, r.Waits...)
	if r.Verdict.Fix != "" {
		lines = append(lines, r.Verdict.Fix)
	}
	if len(r.Evidence) > 0 {
		lines = append(lines, render.JoinEvidence(r.Evidence))
	}
	return lines
}

func positions(stack ...wire.StackLine) (all []string) {
	for _, f := range stack {
		all = append(all, strings.TrimSpace(f.String()+" "+f.Function))
	}
	return all
}

// Gist puts a text on one line of about limit characters. It cuts the middle, because Gomega prints what it has expected
// after the value that it has found, and the specs of a container differ at their ends.
func Gist(text string, limit int) string {
	letters := []rune(strings.Join(strings.Fields(mask.Text(text)), " ")) // a part of a secret could not be found later
	if len(letters) <= limit {
		return string(letters)
	}
	start, end := string(letters[:limit*3/5]), string(letters[len(letters)-limit*2/5:])
	if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
		start = start[:space]
	}
	if space := strings.IndexByte(end, ' '); space < len(end)/2 {
		end = end[space+1:]
	}
	return start + " … " + end
}

// WhyUnvaried explains races.SuiteReport.Unvaried.
const WhyUnvaried = "no request, no second goroutine, no reading of the clock and no random choice"
