package main

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// A printedCase is a command line, its exit code, and patterns that its output does and does not match. In the line,
// IDLE is idleFile, and MISSING and SAME are two built-in scenarios: one fails without a patch, and one always passes.
type printedCase struct {
	line       string
	code       int
	has, lacks []string
}

// run runs the command line, checks its exit code and that standard error has at most the verdict, and returns standard output.
func (c printedCase) run(t *testing.T) string {
	t.Helper()
	paths := strings.NewReplacer("IDLE", idleFile, "MISSING", "scenarios/ovn/target-pod-not-created.yaml", "SAME", "scenarios/ovn/same-node.yaml")
	code, out, err := callCalmly(t, strings.Fields(paths.Replace(c.line))...)
	verdictLine := map[int]string{exitOK: "vmreplay: passed\n", exitFailed: "vmreplay: failed: see above\n"}[code]
	if code != c.code || strings.TrimSuffix(err, verdictLine) != "" {
		t.Errorf("%s: exit code %d, want %d\nstdout: %s\nstderr: %s", c.line, code, c.code, out, err)
	}
	for _, pattern := range slices.Concat(c.has, c.lacks) {
		if want := slices.Contains(c.has, pattern); regexp.MustCompile("(?m)"+pattern).MatchString(out) != want {
			t.Errorf("%s: %q should match: %v\n%s", c.line, pattern, want, out)
		}
	}
	return out
}

func TestHelpListsCommandsAndFlags(t *testing.T) {
	const quiet, verbose = `-q, --quiet\[=true\|false\] +[a-z]`, `-v, --verbose\[=true\|false\] +[a-z]`
	for line, has := range map[string][]string{
		"run":      {quiet, verbose, "--controller", "--variant", "--seed", "--repeat", "--jobs", "--format"},
		"matrix":   {quiet, verbose},
		"show":     {quiet},
		"explore":  {quiet, verbose},
		"gate":     {quiet, verbose},
		"validate": {quiet, verbose},
	} {
		printedCase{line: line + " --help", has: has}.run(t)
	}
}

func TestPrintedForExpectedVerdicts(t *testing.T) {
	enterIdleTree(t, idleScenario)
	for _, c := range []printedCase{
		{line: "run MISSING SAME", has: []string{
			"^target-pod-not-created +red +red +green +green +green$", "^  none +Kube-OVN v1", "^target-pod-not-created, variant none: fail as expected$",
		}},
		{line: "run SAME --verbose", has: []string{"^same-node +none +pass +expected"}},
		{line: "run MISSING --variant none --report github"},
		{line: "matrix MISSING SAME --format table", has: []string{
			"none +scheduling-retry +target-pod-retry +both +wake", "target-pod-not-created +red +red +green +green +green", "same-node +green +green +green +green +green",
		}},
		{line: "matrix MISSING", lacks: []string{"was dropped"}},
		{line: "matrix MISSING --verbose", has: []string{"target-pod-not-created, variant none: fail as expected", "default/migration was dropped"}},
		{line: "matrix IDLE SAME --quiet", has: []string{`\A10 runs: 10 as expected, 0 unexpected\n\z`}},
		{line: "show MISSING --variant none --quiet", has: []string{`\ATIME +ACTOR`, `^the run ended at.*\n+\z`}},
		{line: "validate IDLE --quiet", has: []string{`\A\z`}},
		{line: "validate IDLE --verbose", has: []string{"^" + idleFile + ": valid, for 5 variants of kube-ovn$"}},
		{line: "explore IDLE --variant wake --budget 3 --jobs 1 --quiet", has: []string{"nothing was found"}},
		{line: "list --variants --controller kube-ovn", has: []string{`\A(.+\n){6}\z`, "^kube-ovn +wake +[a-z]"}},
		{line: "explain scheduler.latency", has: []string{"5ms by default"}},
		{line: "explain VirtualMachineClass", has: []string{`dvmclasses\(\) lists them all`}},
	} {
		t.Run(c.line, func(t *testing.T) { c.run(t) })
	}
	if diff := cmp.Diff(printedCase{line: "matrix SAME --format table"}.run(t), printedCase{line: "matrix SAME"}.run(t)); diff != "" {
		t.Errorf("the table is not the default format:\n%s", diff)
	}
	junit := printedCase{line: "run MISSING SAME --format junit", has: []string{`\A<\?xml version="1.0" encoding="UTF-8"\?>$`}, lacks: []string{"<failure"}}.run(t)
	if n := strings.Count(junit, "<testcase "); n != 10 {
		t.Errorf("found %d test cases, want one for each of two scenarios and five variants", n)
	}
}

func TestPrintedForUnexpectedVerdicts(t *testing.T) {
	enterIdleTree(t, failingIdleScenario)
	const heading, replay = "UNEXPECTED idle, variant none: fail, expected pass", "  vmreplay show " + idleFile + " --variant "
	for _, c := range []printedCase{
		{line: "run IDLE --variant none", has: []string{heading, idleFile + ":14:", replay + "none"}},
		{line: "run IDLE --variant none -q", has: []string{heading + "(?s:.*)" + replay + "none --seed 1"}},
		{line: "matrix IDLE", has: []string{heading, "^" + replay + `wake --seed 1\n+\z`}},
		{line: "matrix IDLE SAME -q", has: []string{"red!"}, lacks: []string{"same-node"}},
		{line: "matrix IDLE --format json", has: []string{`^  "ok": false`}},
	} {
		c.code = exitFailed
		t.Run(c.line, func(t *testing.T) { c.run(t) })
	}
}

// The ownership matrix says which patch makes which scenario pass. Rows come in the order of the arguments, and a built-in
// scenario has the same row as its file.
func TestOwnershipMatrixOfKubeOVN(t *testing.T) {
	type row struct {
		Scenario string
		Cells    map[string]string
	}
	rowOf := func(scenario, none, schedulingRetry, targetPodRetry string) row {
		return row{scenario, map[string]string{"none": none, "scheduling-retry": schedulingRetry, "target-pod-retry": targetPodRetry, "both": "green", "wake": "green"}}
	}
	want := []row{
		rowOf("target-pod-not-created", "red", "red", "green"),
		rowOf("source-node-unknown", "red", "green", "red"),
		rowOf("target-node-unknown", "red", "green", "red"),
		rowOf("both-nodes-unknown", "red", "green", "red"),
		rowOf("already-scheduled", "green", "green", "green"),
		rowOf("same-node", "green", "green", "green"),
	}
	for _, folder := range []string{"../../../scenarios/ovn/", "scenarios/ovn/"} {
		line := "matrix --format json"
		for _, r := range want {
			line += " " + folder + r.Scenario + ".yaml"
		}
		var got struct{ Rows []row }
		if err := json.Unmarshal([]byte(printedCase{line: line}.run(t)), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.Rows); diff != "" {
			t.Errorf("%s (-want +got):\n%s", folder, diff)
		}
	}
}

func TestExplainHasTheCommonWords(t *testing.T) {
	for word := range strings.FieldsSeq(`eventually always never stays backoff rate quiet leaderOnly sometimes
		delay status reset lost break crash repeat stale clock pause steal replicas leaderElection
		no-panic no-exit no-leak hot-loop timeline informer-clock schedule Pod VirtualMachineInstanceMigration hold given`) {
		printedCase{line: "explain " + word, has: []string{"."}}.run(t)
	}
}

func TestSchemaOfEveryFormatIsPrinted(t *testing.T) {
	for _, name := range []string{"scenario", "results", "matrix", "explore", "gate"} {
		var got struct {
			Schema      string `json:"$schema"`
			Definitions struct{ Result struct{ Required []string } }
		}
		if err := json.Unmarshal([]byte(printedCase{line: "schema " + name}.run(t)), &got); err != nil || got.Schema == "" {
			t.Errorf("%s: $schema is %q: %v", name, got.Schema, err)
		}
		if required := got.Definitions.Result.Required; name == "results" && !slices.Contains(required, "verdict") {
			t.Errorf("a result requires only %q", required)
		}
	}
}

func TestShellCompletions(t *testing.T) {
	const yamlFiles = "yaml :8" // :8 is cobra's directive to complete file names with the listed extensions
	for line, words := range map[string]string{
		"run --variant":       "none wake level all",
		"explore --variant":   "none wake level",
		"show --variant":      "none level",
		"matrix --controller": "kube-ovn deckhouse",
		"run --format":        "table json junit",
		"matrix --format":     "table json",
		"explore --format":    "table json",
		"gate --format":       "table json junit markdown",
		"run --report":        "html= junit= trace= markdown= json= github=",
		"gate --report":       "html=",
		"gate --variants":     "none each-alone each-out all",
		"bind --style":        "client-go controller-runtime",
		"":                    "run matrix explore gate explain",
		"explain":             "backoff lost Pod no-leak",
		"new":                 "scenario",
		"schema":              "scenario results",
		"run":                 yamlFiles,
		"matrix":              yamlFiles,
		"show":                yamlFiles,
		"explore":             yamlFiles,
		"watch":               yamlFiles,
		"validate":            yamlFiles,
	} {
		code, out, _ := callCalmly(t, append(strings.Fields("__complete "+line), "")...)
		for word := range strings.FieldsSeq(words) {
			if code != exitOK || !regexp.MustCompile(fmt.Sprintf(`(?m)^%s(\t.*)?$`, word)).MatchString(out) {
				t.Errorf("%q does not follow %q; exit code %d:\n%s", word, line, code, out)
			}
		}
	}
}

// Without a terminal, a search prints a plain line of progress at each interval.
func TestMeterPrintsALineAtEachInterval(t *testing.T) {
	var out strings.Builder
	now := time.Now()
	m := &terminal.Meter{W: &out, Name: "idle", Began: now.Add(-terminal.OnLines), Shown: now.Add(-terminal.OnLines)}
	m.Show(faults.SearchProgress{Done: 5, Total: 10})
	if m.Shown.Before(now) {
		t.Error("the next interval has not begun")
	}
	m.Shown = now.Add(time.Hour)
	m.Show(faults.SearchProgress{Done: 6, Total: 10})
	if !regexp.MustCompile(`^idle \[#{10}\.{10}\] .*: 5 schedules, .* left\n$`).MatchString(out.String()) {
		t.Errorf("got %q, want one line for 5 of 10 schedules", out.String())
	}
}
