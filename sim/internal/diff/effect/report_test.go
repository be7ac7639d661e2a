package effect

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// sheetOfFunctions returns a sheet whose nth function has the changed lines 10n and 10n+1. The ID of a block is its line.
func sheetOfFunctions(names ...string) *Sheet {
	code := &coverage.ChangedCode{}
	for i, name := range names {
		line := 10 * (i + 1)
		declared := &coverage.Callable{Name: name, Position: coverage.Position{File: "app.go", Line: line - 1}}
		f := &coverage.ChangedFunction{Callable: declared, Versions: [2]*coverage.Callable{declared, declared}}
		for _, n := range []int{line, line + 1} {
			f.Blocks = append(f.Blocks, &coverage.ChangedBlock{PatchedBlock: coverage.PatchedBlock{ID: uint64(n), Lines: []int{n}}, Side: coverage.Head, Function: f})
		}
		code.Functions = append(code.Functions, f)
	}
	return NewSheet(code)
}

type describedCase struct {
	SharedCase
	input CaseInput
}

func (c describedCase) Input() CaseInput { return c.input }

func noteAlike(s *Sheet, lines ...uint64) {
	s.addPair(&behaviour.Observation{}, &behaviour.Observation{Blocks: lines}, true)
}

func noteDifference(s *Sheet, text string, lines ...uint64) {
	s.addExample(describedCase{input: CaseInput{Source: History, Text: text, Size: len(text)}}, behaviour.Delta{}, &behaviour.Observation{}, &behaviour.Observation{Blocks: lines})
}

func TestHeadlineIsAboutTheChange(t *testing.T) {
	for want, fill := range map[string]func(*Sheet){
		"the change is untested: sync did not run":                           func(*Sheet) {},
		"the change is untested: sync ran but was not compared":              func(s *Sheet) { s.AddRun(coverage.Head, []uint64{10, 11}) },
		"sync ran with no difference seen":                                   func(s *Sheet) { noteAlike(s, 10, 11) },
		"sync ran with no difference seen; 1 of 2 changed lines is untested": func(s *Sheet) { noteAlike(s, 10) },
		"sync behaves differently":                                           func(s *Sheet) { noteAlike(s, 10, 11); noteDifference(s, "a", 10, 11) },

		"the change is untested: sync did not run; the revisions differ in 1 example": func(s *Sheet) { noteDifference(s, "a") },
		"sync ran with no difference seen; 2 new or edited tests fail on the base, 1 passes on the base too, 1 is flaky; a suite did not run": func(s *Sheet) {
			noteAlike(s, 10, 11)
			s.Tests, s.Gaps = []ChangedTest{{Guard: PassesOnBase, Flaky: "late"}, {Guard: FailsOnBase}, {Guard: FailsOnBase}}, []Gap{{Text: "a suite did not run"}}
		},
	} {
		s := sheetOfFunctions("sync")
		if fill(s); s.Report().Headline != want {
			t.Errorf("the headline is %q, want %q", s.Report().Headline, want)
		}
	}
}

func TestEveryFormatAnswersForEachFunction(t *testing.T) {
	s := sheetOfFunctions("setUp", "resize", "secure")
	noteAlike(s, 10, 11)
	noteDifference(s, "the user edits spec.size twice", 10, 11, 20, 21)
	noteDifference(s, "the user edits spec.size", 10, 11, 20)
	for _, b := range s.Missed() {
		s.Explain(b, Hindrance{Text: "it needs spec.tls", Next: "set spec.tls"})
	}
	r, summary := s.Report(), &render.Summary{}
	r.AddTo(summary)
	var markdown strings.Builder
	if err := summary.WriteMarkdown(&markdown); err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}

	const headline = "of 3 changed functions, 1 behaves differently, 1 ran with no difference seen and 1 did not run; 2 of 6 changed lines are untested"
	prose := []string{headline, "resize (app.go:19): example 1", "setUp (app.go:9): 1 case; it also runs in example 1", "lines 30-31 did not run: it needs spec.tls"}
	for text, wants := range map[string][]string{
		summary.Render(render.Layout{}): append(slices.Clone(prose), "example 1  when the user edits spec.size:", "set spec.tls"),
		markdown.String():               prose,
		string(encoded):                 {headline, `"name":"resize","file":"app.go","line":19,"outcome":"differs"`, `"lines":[30,31],"needs":{"text":"it needs spec.tls"`},
	} {
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("%q is not in\n%s", want, text)
			}
		}
	}
	if !r.Lines.Reaches(66) || r.Lines.Reaches(67) {
		t.Errorf("%+v should be between 66 and 67 percent", r.Lines)
	}
}
