package findings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// probeStates are the three states of a probe's finding.
var probeStates = map[string]Judging{
	"advice": {},
	"saved":  {},
	"known":  {Baseline: []finding.Known{{ID: "aaaaaaaa"}}},
}

// searchedInState returns the outcome of a search whose probe has found a race in one of the probeStates.
func searchedInState(t *testing.T, state string, race *races.Race) *SearchOutcome {
	j := probeStates[state]
	l := collectorIn(newModule(t), "till", &j)
	if state == "saved" {
		l.kept = []*racefile.RaceFile{racefile.Of(l.Built, race)}
	}
	return Conclude(t.Context(), &j, []*SuiteCollector{addSearch(l, races.SuiteReport{Rounds: 2, Races: []*races.Race{race}})})
}

func TestTheFindingOfAProbeIsAQuestionInEveryText(t *testing.T) {
	for state := range probeStates {
		t.Run(state, func(t *testing.T) {
			race := newProbeFinding("aaaaaaaa", ignoresError)
			out := searchedInState(t, state, race)
			var markdown, sarif strings.Builder
			if err := out.Summary.WriteMarkdown(&markdown); err != nil {
				t.Fatal(err)
			}
			if err := out.WriteSARIF(&sarif); err != nil {
				t.Fatal(err)
			}
			for format, text := range map[string]string{
				"progress":     Announcement(race),
				"terminal":     out.Summary.Findings[0].Render(render.Layout{Verbose: true}),
				"Markdown":     markdown.String(),
				"SARIF":        sarif.String(),
				"page":         fmt.Sprintf("%+v", out.Overview().Findings),
				"report files": fmt.Sprintf("%+v", out.runs(t.Context())),
			} {
				isQuestion := strings.Contains(strings.Join(strings.Fields(text), " "), "is that intended?")
				hasTitle := format != "report files" || state != "known" // such a run has the baseline's reason instead
				if isQuestion != hasTitle || strings.Contains(text, "bug of") {
					t.Errorf("%s: want a question and no blame, got\n%s", format, text)
				}
			}
		})
	}
}

func TestTheReportOfAProbeKeepsItsClassAndTitle(t *testing.T) {
	out := searched(t, Judging{}, races.SuiteReport{Rounds: 2, Races: []*races.Race{newProbeFinding("aaaaaaaa", ignoresError)}})
	f := out.Reports[0].Findings[0]
	got := strings.Join([]string{f.Race.Class, f.Race.Label, f.Cause.Check, f.Account.Title}, "|")
	if want := "controller||bug of the controller|a deleted Service does not come back"; got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}

func TestOnlyAnUnsavedAndUnknownProbeIsAdvice(t *testing.T) {
	for state := range probeStates {
		out := searchedInState(t, state, newProbeFinding("aaaaaaaa", ignoresError))
		want := state == "advice"
		for view, got := range map[string]bool{
			"count": out.Summary.CountAdvice() == 1,
			"page":  out.Overview().Findings[0].IsAdvice,
			"JUnit": out.runs(t.Context())[0].Advice != "",
		} {
			if got != want {
				t.Errorf("%s, in the %s: want advice to be %v, got %v", state, view, want, got)
			}
		}
	}
}
