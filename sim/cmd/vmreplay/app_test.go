package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// TestMain makes the test binary act as vmreplay when vmreplay starts itself as a worker. The
// arguments of a test run are all flags, so a first argument that is not a flag is a command.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		main()
	}
	// Go's build cache would follow a test's XDG_CACHE_HOME, and each test would compile the standard library again.
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		fmt.Fprintln(os.Stderr, "go env GOCACHE:", err)
		os.Exit(1)
	}
	os.Setenv("GOCACHE", strings.TrimSpace(string(goCache)))
	os.Exit(m.Run())
}

// call runs a command line. If the command has a calm screen, call returns the log that the screen names in place of
// standard output, or before the other messages of standard error.
func call(t *testing.T, args ...string) (code int, out, err string) {
	t.Helper()
	code, out, err = callCalmly(t, args...)
	if log := savedLog(t, out); log != "" {
		out = log
	}
	return code, out, savedLog(t, err) + err
}

// callCalmly runs a command line, and returns what it prints.
func callCalmly(t *testing.T, args ...string) (code int, out, err string) {
	t.Helper()
	cli.SetMaxProcs(1) // as main does; an earlier command may have added threads
	var o, e bytes.Buffer
	code = runCommandLine(&cli.App{T: t, Out: &o, Err: &e}, args)
	return code, o.String(), e.String()
}

func TestExitCodes(t *testing.T) {
	const scenario = "scenarios/ovn/target-pod-not-created.yaml"
	tests := []struct {
		name string
		args []string
		code int
		out  string // part of standard output
		err  string // part of standard error
	}{
		{"help", nil, exitOK, "Exit codes:", ""},
		{"as expected", []string{"run", scenario}, exitOK, "5 runs: 5 as expected, 0 unexpected", ""},
		{"one variant", []string{"run", scenario, "--variant", "none"}, exitOK, "1 run: 1 as expected", ""},
		{"matrix", []string{"matrix", scenario}, exitOK, "target-pod-not-created  red   red", ""},
		{"matrix of a value", []string{"matrix", scenario, "--value", `vmim("default/migration").status.phase`}, exitOK, "target-pod-not-created  Scheduling  Scheduling", ""},
		{"a value that is none", []string{"matrix", scenario, "--value", "1 + 1"}, exitBadInput, "", "expected one field of an object"},
		{"show", []string{"show", scenario, "--variant", "both"}, exitOK, "call set-migrate-options", ""},
		{"validate", []string{"validate", scenario}, exitOK, "1 scenario is valid", ""},
		{"version", []string{"version"}, exitOK, "vmreplay ", ""},
		{"the binding of a product", []string{"bind", "--tree", ".", "--style", "kube-ovn"}, exitOK, "package controller", ""},
		{"unknown command", []string{"rum"}, exitBadInput, "", `unknown command "rum" (did you mean "run"?)`},
		{"unknown flag", []string{"run", "--sed", "1"}, exitBadInput, "", "unknown flag: --sed (did you mean --seed?)"},
		{"a flag like no other", []string{"run", "--bogus"}, exitBadInput, "", "unknown flag: --bogus: see vmreplay run --help"},
		{"a flag without a value", []string{"try", "--fail-on"}, exitBadInput, "", "--fail-on: expected a value, found none"},
		{"a text for a number", []string{"try", "--budget", "abc"}, exitBadInput, "", `--budget: expected a whole number, found "abc"`},
		{"a duration without a unit", []string{"try", "--for", "3"}, exitBadInput, "", `--for: expected a duration with a unit, such as 90s or 5m, found "3"`},
		{"unknown variant", []string{"run", scenario, "--variant", "bth"}, exitBadInput, "", `unknown variant "bth" (did you mean "both"?)`},
		{"unknown controller", []string{"run", scenario, "--controller", "kube-ovm"}, exitBadInput, "", `unknown type of controller "kube-ovm" (did you mean "kube-ovn"?)`},
		{"unknown format", []string{"run", "--format", "jason"}, exitBadInput, "", `unknown format "jason" (did you mean "json"?)`},
		{"matrix has no junit", []string{"matrix", "--format", "junit"}, exitBadInput, "", "expected one of json, table"},
		{"no repetition", []string{"run", "--repeat", "0"}, exitBadInput, "", "--repeat: expected at least 1, found 0"},
		{"no jobs", []string{"run", "--jobs", "-1"}, exitBadInput, "", "--jobs: expected at least 1, found -1"},
		{"no such file", []string{"run", "nowhere.yaml"}, exitBadInput, "", "nowhere.yaml:1:1: there is no such file"},
		{"no argument", []string{"export"}, exitBadInput, "", "expected the ID of a finding or the path of a scenario, found no argument: see vmreplay export --help"},
		{"two arguments", []string{"show", scenario, scenario}, exitBadInput, "", "found 2 arguments"},
		{"empty argument", []string{"export", ""}, exitBadInput, "", "found an empty argument"},
		{"a long text is cut", []string{"validate", "../../../go.sum"}, exitBadInput, "", `"...`},
		{"show without a variant", []string{"show", scenario}, exitBadInput, "", `"variant" not set`},
		{"show of many", []string{"show", "scenarios/ovn", "--variant", "none"}, exitBadInput, "", "show takes one scenario"},
		{"show of all variants", []string{"show", scenario, "--variant", "all"}, exitBadInput, "", "show takes one scenario and one variant"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			code, out, err := call(t, test.args...)
			if code != test.code || !strings.Contains(out, test.out) || !strings.Contains(err, test.err) {
				t.Errorf("exit code %d, want %d\nstdout: %s\nstderr: %s", code, test.code, out, err)
			}
			if code == exitBadInput && (out != "" || strings.Count(err, "\n") != 1) {
				t.Errorf("bad input is one line on standard error and nothing else, found\nstdout: %s\nstderr: %s", out, err)
			}
		})
	}
}

// The worst result decides the exit code.
func TestExitCodeOfResults(t *testing.T) {
	good := report.Result{Verdict: report.Pass, Expected: report.Pass}
	expectedRed := report.Result{Verdict: report.Fail, Expected: report.Fail}
	surprise := report.Result{Verdict: report.Fail, Expected: report.Pass, Unexpected: "expected green, found red"}
	tests := []struct {
		name    string
		results []report.Result
		code    int
	}{
		{"all as expected", []report.Result{good, expectedRed}, exitOK},
		{"one differs", []report.Result{good, surprise}, exitFailed},
		{"hung", []report.Result{surprise, {Status: report.Hung}}, exitInconclusive},
		{"nondeterministic", []report.Result{{Status: report.Nondeterministic}, good}, exitInconclusive},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			record := verdict.NewRecord()
			replay.RecordResults(record, test.results...)
			if code := record.Code().Int(); code != test.code {
				t.Errorf("exit code %d, want %d", code, test.code)
			}
		})
	}
}

// The results do not depend on --jobs or --repeat.
func TestJobsAndRepetitionsChangeNothing(t *testing.T) {
	run := []string{"run", "scenarios/ovn/two-migrations.yaml", "scenarios/ovn/stolen-lease.yaml", "scenarios/ovn/same-node.yaml", "--variant", "both", "--format", "json"}
	_, want, _ := call(t, run...)
	if !json.Valid([]byte(want)) {
		t.Fatalf("no JSON: %s", want)
	}
	for _, extra := range [][]string{{"--jobs", "4"}, {"--repeat", "3"}} {
		code, got, _ := call(t, append(slices.Clone(run), extra...)...)
		if code != exitOK {
			t.Errorf("%v: exit code %d", extra, code)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%v: the results differ (-without +with):\n%s", extra, diff)
		}
	}
}

// A scenario without controllers has no variants, so show does not require --variant.
func TestShowWithoutControllers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "noted.yaml")
	text := "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: noted}\ntimeline:\n" +
		"  - {at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: note}}}\n" +
		"expect:\n  - {name: there, eventually: 'configmap(\"default/note\") != null', within: 2s}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out, err := call(t, "show", file); code != exitOK || !strings.Contains(out, "ConfigMap default/note") {
		t.Errorf("want the timeline, got %d\n%s%s", code, out, err)
	}
}
