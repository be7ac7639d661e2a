package report

import (
	"bytes"
	"strconv"
	"strings"
	"testing"
)

// For many scenarios, the summary prints counts and describes each variant.
func TestSummaryOfManyScenarios(t *testing.T) {
	var rs []Result
	for i := range maxMatrixRows + 1 {
		r := Result{Scenario: "s" + strconv.Itoa(i), Controller: "widgets", Variant: "none", About: "as released", Verdict: Fail, Expected: Fail}
		if i < 3 {
			r.Expected = Pass
		}
		if i == 1 || i == 2 {
			r.Verdict = Pass
		}
		rs = append(rs, r)
	}
	var out bytes.Buffer
	if err := Summary(&out, rs, TableOptions{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"UNEXPECTED s0, variant none", "widgets, 13 scenarios\n",
		"  none  passes 2  fails 10 as expected  1 UNEXPECTED  as released\n", "13 runs: 12 as expected, 1 unexpected\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in\n%s", want, out.String())
		}
	}
	if !strings.HasPrefix(out.String(), unexpected) {
		t.Errorf("the unexpected runs do not come first:\n%s", out.String())
	}
}

func TestTitle(t *testing.T) {
	for text, want := range map[string]string{
		"A pod\ncomes late. Nobody looks.": "A pod comes late.",
		"v1.2 is released":                 "v1.2 is released",
		"":                                 "",
	} {
		if got := Title(text); got != want {
			t.Errorf("Title(%q) = %q, want %q", text, got, want)
		}
	}
}
