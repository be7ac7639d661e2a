package report

import (
	"io"
	"strings"
	"testing"
)

func TestAdviceIsShownAndFailsNothing(t *testing.T) {
	const advice = "a deleted Secret does not come back"
	results := []Result{{Scenario: "TestTenants", Controller: "tenants", Verdict: Fail, Expected: Fail, Advice: advice}}
	for _, c := range []struct {
		write        func(io.Writer, []Result) error
		want, absent string
	}{
		{JUnit, `<skipped message="` + advice, "<failure"},
		{Annotations, "::notice", "::error"},
		{Markdown, "Advice", "Doubtful"},
	} {
		var b strings.Builder
		if err := c.write(&b, results); err != nil {
			t.Fatal(err)
		}
		text := b.String()
		if !strings.Contains(text, advice) || !strings.Contains(text, c.want) || strings.Contains(text, c.absent) {
			t.Errorf("want the advice with %q and without %q, got\n%s", c.want, c.absent, text)
		}
	}
}
