package report

import (
	"bytes"
	"flag"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const lost = `the widget never gets a network set-up
last attempt of default/blue at 5.004s: read Pod default/target: not found
Pod default/target ADDED at 5.207s did not enqueue it`

// sample returns one result of each kind: expected pass and failure, unexpected failure, unexpected
// pass, failure of the wrong check, hung, and nondeterministic.
func sample() []Result {
	ready := func(ok bool) Check {
		return Check{
			Name: "ready", OK: ok, Message: lost, At: 61*time.Second + 2*time.Millisecond,
			File: "scenarios/widgets/pod-comes-late.yaml", Line: 31, Column: 5,
		}
	}
	leak := Check{Name: "no-leak", OK: false, Message: "2 goroutines of widget-controller leaked", At: time.Minute}
	result := func(scenario, controller, variant, verdict, expected string, checks ...Check) Result {
		return Result{
			Scenario: scenario, Path: "scenarios/" + controller + "/" + scenario + ".yaml",
			Description: "The widget is seen before its pod. It is never requeued.", About: "variant " + variant,
			Controller: controller, Variant: variant, Verdict: verdict, Expected: expected,
			Hash: 0xab54a98ceb1f0ad2, VirtualSeconds: 61.0021, Steps: 37, Checks: checks,
			Replay: "vmreplay run scenarios/" + controller + "/" + scenario + ".yaml --variant " + variant + " --seed 1",
		}
	}
	other := result("already-ready", "widgets", "none", Fail, Fail, leak)
	other.Unexpected = "no-leak failed, but ready was expected to fail"
	other.Status = Leak
	hung := result("quota-removed", "gadgets", "none", Fail, Fail)
	hung.Status = Hung
	hung.Detail = "worker 1 waits for a lock\n\theld by worker 2, which sleeps until 1m5s"
	split := result("quota-removed", "gadgets", "level", Pass, Pass, ready(true))
	split.Status = Nondeterministic
	split.Detail = "step 12 differs: deliver Pod default/a ADDED #1, then deliver Pod default/b ADDED #1"
	return []Result{
		result("pod-comes-late", "widgets", "none", Fail, Fail, ready(false)),
		result("pod-comes-late", "widgets", "both", Pass, Pass, ready(true)),
		result("pod-comes-late", "widgets", "wake", Fail, Pass, ready(false)),
		other,
		result("already-ready", "widgets", "both", Pass, Fail, ready(true)),
		hung,
		split,
	}
}

func TestGolden(t *testing.T) {
	cases := []struct {
		name  string
		write func(io.Writer, []Result) error
	}{
		{"table.txt", func(w io.Writer, rs []Result) error { return Table(w, rs, TableOptions{}) }},
		{"table-narrow.txt", func(w io.Writer, rs []Result) error { return Table(w, rs, TableOptions{Width: 64}) }},
		{"table-40.txt", func(w io.Writer, rs []Result) error { return Table(w, rs, TableOptions{Width: 40}) }},
		{"table-verbose-colour.txt", func(w io.Writer, rs []Result) error {
			return Table(w, rs, TableOptions{Width: 100, Verbose: true, Colour: true})
		}},
		{"summary.txt", func(w io.Writer, rs []Result) error { return Summary(w, rs, TableOptions{Width: 100}) }},
		{"summary-as-expected.txt", func(w io.Writer, rs []Result) error { return Summary(w, rs[:2], TableOptions{Width: 100}) }},
		{"matrix.txt", func(w io.Writer, rs []Result) error { return Matrix(w, rs, TableOptions{}) }},
		{"matrix-narrow.txt", func(w io.Writer, rs []Result) error { return Matrix(w, rs, TableOptions{Width: 30}) }},
		{"matrix.json", MatrixJSON},
		{"results.json", JSON},
		{"junit.xml", JUnit},
		{"summary.md", Markdown},
		{"github.txt", Annotations},
		{"table-quiet.txt", func(w io.Writer, rs []Result) error { return Table(w, rs, TableOptions{Quiet: true}) }},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			var got, again bytes.Buffer
			if err := c.write(&got, sample()); err != nil {
				t.Fatal(err)
			}
			if err := c.write(&again, sample()); err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(got.Bytes(), again.Bytes()) {
				t.Error("the same results gave different output")
			}
			compareGolden(t, filepath.Join("testdata", c.name), got.Bytes())
		})
	}
}

func compareGolden(t *testing.T, file string, got []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s differs (-want +got), rewrite it with -update if the change is intended:\n%s", file, diff)
	}
}

func TestNoResults(t *testing.T) {
	cases := []struct {
		name  string
		write func(io.Writer, []Result) error
		want  string
	}{
		{"table", func(w io.Writer, rs []Result) error { return Table(w, rs, TableOptions{}) }, "0 runs: 0 as expected, 0 unexpected\n"},
		{"matrix", func(w io.Writer, rs []Result) error { return Matrix(w, rs, TableOptions{}) }, "0 runs: 0 as expected, 0 unexpected\n"},
		{"JSON", JSON, "{\n  \"ok\": true,\n  \"results\": []\n}\n"},
		{"matrix JSON", MatrixJSON, "{\n  \"ok\": true,\n  \"rows\": []\n}\n"},
		{"JUnit", JUnit, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"vmreplay\" tests=\"0\" failures=\"0\" errors=\"0\"></testsuites>\n"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			var got bytes.Buffer
			if err := c.write(&got, nil); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, got.String()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestAsExpected(t *testing.T) {
	cases := []struct {
		name   string
		result Result
		want   bool
	}{
		{"expected pass", Result{Verdict: Pass, Expected: Pass}, true},
		{"expected failure", Result{Verdict: Fail, Expected: Fail}, true},
		{"unexpected failure", Result{Verdict: Fail, Expected: Pass}, false},
		{"unexpected pass", Result{Verdict: Pass, Expected: Fail}, false},
		{"a different check fails", Result{Verdict: Fail, Expected: Fail, Unexpected: "by no-leak"}, false},
		{"an expected leak", Result{Verdict: Fail, Expected: Fail, Status: Leak}, true},
		{"an expected panic", Result{Verdict: Fail, Expected: Fail, Status: Panic}, true},
		{"hung", Result{Verdict: Fail, Expected: Fail, Status: Hung}, false},
		{"nondeterministic", Result{Verdict: Pass, Expected: Pass, Status: Nondeterministic}, false},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if got := c.result.AsExpected(); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
		})
	}
}

// A cell summarizes all runs of its scenario and variant.
func TestMatrixCellIsRedIfAnyRunIs(t *testing.T) {
	rs := []Result{
		{Scenario: "a", Variant: "v", Verdict: Pass, Expected: Pass},
		{Scenario: "a", Variant: "v", Verdict: Fail, Expected: Pass},
		{Scenario: "a", Variant: "v", Verdict: Pass, Expected: Pass},
	}
	if worst := Blocks(rs)[0].Rows[0].cells["v"].Run; worst != 1 {
		t.Errorf("the cell leads to run %d, want 1", worst)
	}
	var got bytes.Buffer
	if err := MatrixJSON(&got, rs); err != nil {
		t.Fatal(err)
	}
	want := "{\n  \"ok\": false,\n  \"rows\": [\n    {\n      \"scenario\": \"a\",\n      \"cells\": {\n        \"v\": \"red\"\n      }\n    }\n  ]\n}\n"
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
