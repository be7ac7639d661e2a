package finding

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// RaceDetails are what only the finding of an envtest suite has.
type RaceDetails struct {
	// Class is "controller", "test" or "undecided". Cause.Check has it in words.
	Class string `json:"class"`
	// DecidedBy names the rule that has given the class in a search. The names may change between releases.
	DecidedBy string `json:"decidedBy,omitempty"`
	// Label, if set, replaces those words, as for code that is no controller.
	Label string `json:"label,omitempty"`
	// Test is the name of the Go test, or the full text of the spec, that fails at FailsAt.
	Test    string `json:"test"`
	FailsAt string `json:"failsAt,omitempty"`
	// OtherTests fail for the same cause.
	OtherTests []string `json:"otherTests,omitempty"`
	// Alias, if set, is the ID that the finding has once another spec gains or loses a line that equals the blamed one.
	Alias string `json:"alias,omitempty"`
	// AlsoFailsAt holds the other lines that have failed for the same cause, if the race has Culprits.
	AlsoFailsAt []string `json:"alsoFailsAt,omitempty"`
	// Culprits name what a fix would change, such as a variable. People see races with a common culprit as one finding.
	Culprits []string `json:"culprits,omitempty"`
	// Rule is set for the finding of a probe, such as "stuck deletion". Test has then not failed, and FailsAt is the line to look at.
	Rule string `json:"rule,omitempty"`
	// IsAdvice reports that a probe has found it and that it is not saved, so it fails no command.
	IsAdvice bool `json:"advice,omitempty"`
	// NeedsError reports that a fault of the trigger is more than a delay, such as a refused request.
	NeedsError bool `json:"needsError,omitempty"`
	// BadLuck measures how unlikely the faults are, in seconds of delay.
	BadLuck float64 `json:"badLuck"`
	// YAML is the content of the finding's file, with which another machine can replay it.
	YAML string `json:"yaml"`
}

// The values of RaceDetails.Class.
const (
	controllerClass = "controller"
	testClass       = "test"
	undecidedClass  = "undecided"
)

// ControllerBugLevel is the level that only the class "controller" reaches. A suite's assertion does not show how much harm a
// bug does, so people see the class of a race. Its level serves only the order, the gate and SARIF.
const ControllerBugLevel = consequence.Drift

func (r *RaceDetails) level() consequence.Level {
	if r.Class == controllerClass {
		return ControllerBugLevel
	}
	return consequence.WrongStatus
}

// maxOtherTests is how many of the other tests a finding names without --verbose.
const maxOtherTests = 2

// completeRace adds to the view of a finding what only a race has.
func (f *Finding) completeRace(view *render.Description) {
	view.Class = cmp.Or(f.Race.Label, f.Cause.Check)
	view.BadLuck = f.Race.BadLuck
	view.Faults = 0
	view.IsAdvice = f.IsAdvice()
	if f.Race.Rule != "" {
		view.WordAsQuestion()
		view.Class = render.ProbeClass
		view.Check = render.ProbeClass
	}
	view.Elsewhere = f.Replay
	switch {
	case f.Account.Search == "":
	case f.File != "":
		view.Elsewhere = render.ReplayInSuite(filepath.Base(f.File)) + " # with a copy of the saved file, such as the job's artifact"
	default:
		view.Elsewhere = f.Account.Search + "; " + render.ReplayInSuite(f.ID)
	}
	view.Details = slices.Concat(strings.Split(f.Message, "\n"), f.Why)
	f.Race.addOtherTests(view)
	if lines := f.Race.AlsoFailsAt; len(lines) > 0 {
		view.Effect = append(slices.Clone(view.Effect), "the same cause probably fails "+joinPlaces(lines))
	}
}

// addCallers shows how the code reaches the marked line of a race. That line is often in a helper which many callers share, and
// the mistake is then a caller's. A single caller is left out, because the sentence about the operation names it.
func (r *Report) addCallers(f *Finding, view *render.Description) {
	if view.Source == nil || len(f.Code) == 0 || len(f.Code[0].At) == 0 {
		return
	}
	marked := f.Code[0].At[0]
	for _, side := range f.Code[1:] {
		i := slices.Index(side.At, marked)
		if i < 0 || len(side.At) <= i+2 {
			continue
		}
		for _, caller := range side.At[i+1:] {
			at, function := r.locate(caller)
			view.AddCaller(at, function)
		}
		return
	}
}

// joinPlaces names each file once, as in "a_test.go:9, 12 and b_test.go:7".
func joinPlaces(places []string) string {
	frames := callstack.ParseAll(places)
	slices.SortFunc(frames, func(a, b callstack.Frame) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	var perFile []string
	for i, at := range frames {
		if i > 0 && at.File == frames[i-1].File {
			perFile[len(perFile)-1] += fmt.Sprint(", ", at.Line)
		} else {
			perFile = append(perFile, at.String())
		}
	}
	return strings.Join(perFile, " and ")
}

func (r *RaceDetails) addOtherTests(view *render.Description) {
	others := r.OtherTests
	if len(others) == 0 {
		return
	}
	line := fmt.Sprintf(`it also fails "%s"`, strings.Join(others[:min(len(others), maxOtherTests)], `", "`))
	if len(others) > maxOtherTests {
		line += " and " + render.Plural(len(others)-maxOtherTests, "other test")
		for _, name := range others[maxOtherTests:] {
			view.Also = append(view.Also, `fails "`+name+`"`)
		}
	}
	view.Effect = append(slices.Clone(view.Effect), line)
}

// with returns the race with the tests and lines that another shard has seen fail. Both may be nil.
func (r *RaceDetails) with(o *RaceDetails) *RaceDetails {
	if r == nil || o == nil {
		return r
	}
	both := *r
	both.OtherTests = slices.DeleteFunc(union(r.OtherTests, append([]string{o.Test}, o.OtherTests...)), func(name string) bool { return name == r.Test })
	both.AlsoFailsAt = slices.DeleteFunc(union(r.AlsoFailsAt, o.AlsoFailsAt), func(place string) bool { return place == r.FailsAt })
	return &both
}

// IsAdvice reports whether a finding fails no command until the user saves it. Once the baseline accepts such a finding, it is
// known instead.
func (f *Finding) IsAdvice() bool { return f.Race != nil && f.Race.IsAdvice && f.Known == nil }
