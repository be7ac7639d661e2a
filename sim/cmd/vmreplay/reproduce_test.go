package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
)

// cniReport has the lines that the CNI plug-in logs while a migration's port is not set up.
const cniReport = "The migration hangs.\n\n```\n" +
	"E ovs_linux.go:232] ovs interface <id>_h is not ready after 30s\n" +
	"E handler.go:334] configure nic eth0 for pod <pod>/<ns> failed: ovs interface <id>_h is not ready after 30s\n```\n"

func writeReport(t *testing.T, text string) string {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	path := filepath.Join(t.TempDir(), "issue.md")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestReproduceOnAModel(t *testing.T) {
	const unseen = "```\nE0101 10:00:00.000000 1 a.go:1] the moon is in the wrong house\n```\n"
	for name, test := range map[string]struct {
		report, variant string
		flags           []string
		code            int
		want            directed.ReportVerdict
	}{
		"the bug":                    {cniReport, "none", nil, exitFailed, directed.Reproduced},
		"the fix":                    {cniReport, "wake", nil, exitOK, directed.Recovers},
		"other lines":                {unseen, "none", nil, exitOK, directed.NotReached},
		"a symptom without any line": {"It hangs.\n", "none", []string{"--symptom", `vmim("default/migration").status.phase == "Scheduling"`}, exitFailed, directed.Reproduced},
	} {
		t.Run(name, func(t *testing.T) {
			args := append([]string{
				"reproduce", writeReport(t, test.report), "--scenario=scenarios/ovn/live-migration.yaml", "--variant=" + test.variant, "--budget=40", "--format=json",
			}, test.flags...)
			code, out, log := call(t, args...)
			var got struct {
				directed.Reproduction
				Reports []struct{ Findings []struct{ ID string } }
			}
			if err := json.Unmarshal([]byte(out), &got); err != nil || code != test.code || got.Verdict != test.want {
				t.Fatalf("exit code %d, verdict %q, %v:\n%s", code, got.Verdict, err, log)
			}
			if name == "the bug" {
				if _, again, _ := call(t, args...); again != out {
					t.Errorf("a second search gives\n%s\nand the first\n%s", again, out)
				}
			}
			var id string
			if got.Nearest != nil {
				id = got.Nearest.ID
			} else {
				id = got.Reports[0].Findings[0].ID
			}
			if code, out, log := call(t, "show", id); code == exitBadInput || !strings.Contains(out, "VirtualMachineInstanceMigration") {
				t.Errorf("show %s: exit code %d:\n%.500s%s", id, code, out, log)
			}
		})
	}
}

func TestReproduceNamesAMisspeltSymptom(t *testing.T) {
	_, out, _ := call(t, "reproduce", writeReport(t, "It hangs.\n"), "--scenario=scenarios/ovn/live-migration.yaml", "--variant=none", "--budget=3",
		`--symptom=vmim("default/typo").status.phase == "Scheduling"`)
	if !strings.Contains(out, "the symptom could never be evaluated") || !strings.Contains(out, "default/typo") {
		t.Error(out)
	}
}

func TestReproduceRefusesBadInput(t *testing.T) {
	model := []string{"--scenario=scenarios/ovn/live-migration.yaml", "--variant=none"}
	for name, test := range map[string]struct {
		report string
		flags  []string
		want   string
	}{
		"no line":           {"It hangs.\n", model, "expected log lines or a panic in the report, found none"},
		"a bad symptom":     {cniReport, append([]string{"--symptom=gear("}, model...), "--symptom: "},
		"no dump":           {cniReport, append([]string{"--from-dump"}, model...), "found no live object"},
		"a flag of try":     {cniReport, append([]string{"--kind=Gear"}, model...), "--kind does not apply to written scenarios"},
		"a flag of explore": {cniReport, []string{"--variant=none"}, "--variant needs a scenario to start from"},
		"a baseline":        {cniReport, []string{"--baseline=a.yaml"}, "unknown flag: --baseline"},
		"a missing file":    {cniReport, append([]string{"missing.log"}, model...), "missing.log"},
		"a test's name":     {cniReport, []string{"TestOrder"}, "echo TestOrder | vmreplay reproduce -"},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, log := call(t, append([]string{"reproduce", writeReport(t, test.report)}, test.flags...)...)
			if code != exitBadInput || !strings.Contains(log, test.want) {
				t.Errorf("exit code %d, want %q in:\n%s", code, test.want, log)
			}
		})
	}
}

// The operator makes parts only for the Widgets that it finds when it starts. Every run ends alike, so only a restart shows that.
func TestReproduceTriesARestartAndTakesTheScenariosOfRun(t *testing.T) {
	r := newPlainRepository(t, "")
	r.replace("cmd/widgets.go", "	if event == \"DELETED\" {\n		delete(o.made", "	if event == \"ADDED\" {\n		unlisted.Store(w.key(), true)\n	}\n	if event == \"DELETED\" {\n		delete(o.made")
	r.replace("cmd/widgets.go", "	for i := range size {", "	if _, is := unlisted.Load(w.key()); is {\n		log.Printf(\"postponing the parts of %s\", w.key())\n		return nil\n	}\n	for i := range size {")
	r.replace("cmd/widgets.go", "const finalizer", "var unlisted sync.Map\n\nconst finalizer")
	r.write("operator.log", "2026/01/01 10:00:00 postponing the parts of shop/gear\n")
	r.write("vmreplay/scenarios/mine.yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: mine}
given: {operator: Widget}
timeline: [{at: 30s, apply: {sample: Widget}}]
until: 1m
expect: [{name: one, never: widgets().size() > 1}]
`)
	t.Chdir(r.dir)
	reproduce := func(flags ...string) (id string) {
		t.Helper()
		out := expect(t, append([]string{"reproduce", "operator.log", "--format=json"}, flags...), exitFailed, "restart-changes-nothing")
		var got struct {
			Reports []struct{ Findings []struct{ ID string } }
		}
		if err := json.Unmarshal([]byte(out), &got); err != nil {
			t.Fatal(err)
		}
		id = got.Reports[0].Findings[0].ID
		expect(t, []string{"run", id}, exitFailed, "restart-changes-nothing")
		return id
	}
	id := reproduce("--budget=1")
	expect(t, []string{"reproduce", "operator.log", "--scenario", id}, exitBadInput, "expected scenarios, found the finding")
	reproduce("--budget=2", "--scenario=mine")
}

// Only the tree that replaces the fake scheduler creates the second ConfigMap.
func TestReproduceRunsAndReadsTheTreeThatReplacesAFake(t *testing.T) {
	inTrees(t, map[string]string{
		"vmreplay.yaml": castOfTwo, "models.yaml": ofModels, "installed.yaml": licence, "issue.md": "It is copied.\n",
		"copier/agent/main.go": "package main\n\nfunc main() { log.Printf(\"the agent lost its socket %s\", path) }\n",
		"agent.log":            "E0101 10:00:01.000000 1 main.go:3] the agent lost its socket /run/a\n",
	})
	const flags = " --scenario models.yaml --variant none --real all --budget 2"
	answers(t, `reproduce issue.md --symptom configmap("default/second")!=null`+flags, exitFailed, "reproduced, and an oracle fails")
	answers(t, "reproduce agent.log"+flags, exitBadInput, "agent/main.go:3")
}

// After a search with a time limit, the nearest run cannot be repeated.
func TestReproduceKeepsTheNearestRunUnderATimeLimit(t *testing.T) {
	r := newPlainRepository(t, "")
	r.write("issue.md", readFile(t, "../../../fixtures/examples/reports/forgets.md"))
	r.replace("issue.md", "size: 2", "size: 1")
	t.Chdir(r.dir)
	answers(t, "reproduce issue.md --budget 6 --for 1h", exitOK, "the run recovers: a restart changes nothing", "1 of 1 appear")
}
