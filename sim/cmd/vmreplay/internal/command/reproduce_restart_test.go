package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
)

// packScenario returns a scenario in which a Widget is created, and then something else happens.
func packScenario(name, then, never string) operator.ProfileScenario {
	return operator.ProfileScenario{Name: name, SearchFrom: 20 * time.Second, Unsearched: then != "", Text: fmt.Appendf(nil, `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: %s}
description: A Widget is created.
given: {crds: [../crds], fixtures: [installation], fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline: [{at: 30s, apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {namespace: default, name: w}, spec: {size: 1}}}, %s]
until: 1m
expect: [{name: own, never: '%s'}]
`, name, then, never)}
}

// reproduceWithPack searches the fixture for a line, as if a pack had some scenarios for it. It describes the result.
func reproduceWithPack(t *testing.T, mistake, line string, scenarios []operator.ProfileScenario) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "operator.log")
	if err := os.WriteFile(file, []byte("2026/01/01 10:00:00 DEBUG "+line+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	report, err := (&bugreport.ReportFiles{Paths: []string{file}}).Report()
	if err != nil {
		t.Fatal(err)
	}
	p, err := pipeline.Open(t.Context(), optionsFor(t, "operator", mistake), pipeline.Role{})
	if err != nil {
		t.Fatal(err)
	}
	p.Subject.Operator.Profile = &operator.Profile{Scenarios: func() []operator.ProfileScenario { return scenarios }}
	request := &directed.LogQuery{Report: report, Budget: 3, OnSection: func(render.Section) {}, OnProgress: func(faults.SearchProgress) {}}
	result, err := reproduceIn(t.Context(), p, request)
	if err != nil {
		t.Fatal(err)
	}
	text := string(result.Outcome.Verdict)
	for _, r := range result.Reports {
		for _, f := range r.Findings {
			text += fmt.Sprintf(" %s in %s, %s", f.Cause.Check, r.Scenario, f.ID)
		}
	}
	for _, section := range result.Summary.Sections {
		text += "\n" + section.Text
	}
	return text
}

// The budget allows one of the scenarios that try does not search.
func TestReproduceChoosesAmongAllScenariosOfAPackAndTriesARestart(t *testing.T) {
	if testing.Short() {
		t.Skip("builds an operator")
	}
	goCache, err := exec.Command("go", "env", "GOCACHE").Output() // its default would move with XDG_CACHE_HOME
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(string(goCache)))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	const (
		deletion = "{at: 40s, delete: {kind: ConfigMap, name: default/w-0}}"
		deleted  = "a part was deleted part=a/b"
		passing  = "widgets().size() > 1"
		failing  = "widgets().size() > 0"
	)
	plain := packScenario("plain", "", passing)
	other := packScenario("other", "{at: 40s, restart: operator}", failing)
	unfit := packScenario("part-was-deleted", "{at: 40s, delete: {kind: Gear, name: g}}", passing)
	blind := []operator.ProfileScenario{plain, other, unfit, packScenario("part-deleted", deletion, passing)}
	red := []operator.ProfileScenario{plain, packScenario("part-deleted", deletion, failing)}
	for name, test := range map[string]struct {
		mistake, line string
		scenarios     []operator.ProfileScenario
		want          string
	}{
		"only a restart shows the bug": {"order", deleted, blind, "reproduced restart-changes-nothing in part-deleted"},
		"no bug":                       {"", deleted, blind, "the run recovers: a restart changes nothing"},
		"a failure with its own line":  {"", deleted, red, "reproduced own in part-deleted"},
		"a failure with a usual line":  {"", "creating a part widget=a/b index=0", red, "vmreplay run NAME shows how: part-deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			got := reproduceWithPack(t, test.mistake, test.line, test.scenarios)
			if !strings.Contains(got, test.want) {
				t.Fatalf("want %q in\n%s", test.want, got)
			}
			if test.mistake == "" {
				return
			}
			if diff := cmp.Diff(got, reproduceWithPack(t, test.mistake, test.line, test.scenarios)); diff != "" {
				t.Errorf("a second search differs: %s", diff)
			}
		})
	}
}
