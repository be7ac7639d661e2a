package main

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// The JSON output of each command matches the schema that vmreplay schema prints.
func TestJSONMatchesItsSchema(t *testing.T) {
	const scenario = "scenarios/ovn/target-pod-not-created.yaml"
	tests := []struct {
		name   string
		schema string
		code   int
		args   string
	}{
		{"run", "results", exitOK, "run scenarios/ovn/stolen-lease.yaml scenarios/ovn/two-migrations.yaml " + scenario + " --variant none --format json"},
		{"matrix", "matrix", exitOK, "matrix scenarios/ovn/same-node.yaml " + scenario + " --format json"},
		{"matrix of a value", "matrix", exitOK, "matrix " + scenario + ` --format json --value vmim("default/migration").status.phase`},
		{"explore that finds something", "explore", exitFailed, "explore scenarios/ovn/live-migration.yaml --variant scheduling-retry --budget 30 --jobs 1 --format json"},
		{"explore that finds nothing", "explore", exitOK, "explore scenarios/ovn/same-node.yaml --variant wake --budget 10 --jobs 1 --format json"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			_, schema, _ := call(t, "schema", test.schema)
			code, out, err := call(t, strings.Split(test.args, " ")...)
			if code != test.code {
				t.Fatalf("exit code %d, want %d: %s", code, test.code, err)
			}
			if err := clitest.FitsSchema([]byte(schema), []byte(out)); err != nil {
				t.Error(err)
			}
		})
	}
}

// This covers what the commands above do not produce: results with every field set, and a gate.
func TestFullResultsMatchTheirSchema(t *testing.T) {
	results := []report.Result{
		{Scenario: "bare", Verdict: report.Pass, Expected: report.Pass},
		{Scenario: "full", Path: "f.yaml", Controller: "c", Variant: "v", Verdict: report.Fail, Expected: report.Pass,
			Unexpected: "red", Hash: 1, VirtualSeconds: 1.5, Steps: 2, Status: report.Leak, Detail: "d", Replay: "r", Schedule: []string{"a point: delayed by 1s"}, Remark: "a remark",
			Checks: []report.Check{{Name: "n", Message: "m", At: time.Second, File: "f.yaml", Line: 1, Column: 2}, {Name: "own"}}},
	}
	gate := &checkout.Ownership{
		Results: results, Findings: []checkout.Finding{{Check: "run", Text: "t"}},
		Patches: []checkout.Owner{{Name: "a", Path: "a.diff", Owns: []string{"full"}, Helps: []string{"bare"}, Breaks: []string{"calm"}, Judged: true}, {Name: "b", Path: "b.diff"}},
	}
	for schema, write := range map[string]func(io.Writer) error{
		"results": func(w io.Writer) error { return report.JSON(w, results) },
		"matrix":  func(w io.Writer) error { return report.MatrixJSON(w, results) },
		"gate":    gate.JSON,
	} {
		t.Run(schema, func(t *testing.T) {
			var text bytes.Buffer
			if err := write(&text); err != nil {
				t.Fatal(err)
			}
			if err := clitest.FitsSchema(schemas[schema](), text.Bytes()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestJSONReportsMatchTheirSchema(t *testing.T) {
	for _, command := range []string{
		"run scenarios/ovn/same-node.yaml", "matrix scenarios/ovn/same-node.yaml",
		"explore scenarios/ovn/live-migration.yaml --variant scheduling-retry --budget 30 --jobs 1",
	} {
		t.Run(command, func(t *testing.T) {
			file := t.TempDir() + "/results.json"
			_, _, err := call(t, append(strings.Split(command, " "), "--report", "json="+file)...)
			text, failed := os.ReadFile(file)
			if failed != nil {
				t.Fatal(failed)
			}
			if err := clitest.FitsSchema(schemas["results"](), text); err != nil {
				t.Error(err)
			}
			if !strings.Contains(err, "wrote "+file) {
				t.Errorf("on standard error: %s", err)
			}
		})
	}
}

func TestUnknownSchema(t *testing.T) {
	code, out, err := call(t, "schema", "result")
	if code != exitBadInput || out != "" || !strings.Contains(err, `unknown schema "result" (did you mean "results"?)`) {
		t.Errorf("exit code %d, %q, %q", code, out, err)
	}
}
