package render

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestSARIFCallsAnAnalysisFailedOnlyIfNoResultFails(t *testing.T) {
	for name, test := range map[string]struct {
		findings     []Description
		isSuccessful bool
		level        string
	}{
		"no finding":       {nil, false, "error"},
		"accepted finding": {[]Description{{ID: "a", Known: true}}, false, "error"},
		"new finding":      {[]Description{{ID: "a", Known: true}, {ID: "b"}}, true, "warning"},
	} {
		t.Run(name, func(t *testing.T) {
			var text strings.Builder
			if err := WriteSARIF(&text, []SearchSummary{{Findings: test.findings}}, "a run has hung"); err != nil {
				t.Fatal(err)
			}
			var log struct {
				Runs []struct {
					Invocations []struct {
						ExecutionSuccessful        bool
						ToolExecutionNotifications []sarifResult
					}
				}
			}
			if err := json.Unmarshal([]byte(text.String()), &log); err != nil {
				t.Fatal(err)
			}
			got := log.Runs[0].Invocations[0]
			problem := got.ToolExecutionNotifications[0]
			if got.ExecutionSuccessful != test.isSuccessful || problem.Level != test.level || problem.Message.Text != "a run has hung" {
				t.Errorf("want executionSuccessful %t and the problem as %s, got %+v", test.isSuccessful, test.level, got)
			}
		})
	}
}

func TestSARIFMessagesHaveNoPlaceholders(t *testing.T) {
	m := sarifResults(t, Description{ID: "a", Replay: "ids := []int{0}"})[0].Message
	for _, text := range []string{m.Text, m.Markdown} {
		if !strings.Contains(text, "ids := []int{{0}}") {
			t.Errorf("want the braces doubled, got\n%s", text)
		}
	}
}
