package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const replayLabel = "   Replay   "

const duplicate = "1. Widget example gets one ConfigMap too many  "

// An operator that trusts its stale cache is found without configuration, and reported once. The
// saved finding fails while the bug is there, and passes once it is fixed.
func TestTrySavesARegressionTest(t *testing.T) {
	r := newRepository(t, "stale").withoutEdits().withSwitchesOff()
	before := r.files()
	kept, page := filepath.Join(t.TempDir(), "kept files"), filepath.Join(t.TempDir(), "found.html")
	out := expect(t, []string{"try", r.dir, "--jobs", "1", "--scenario", "widget-created", "--budget", "16", "--keep", kept, "--verbose", "--report", "html=" + page},
		exitFailed, duplicate, "     also when ", "1 new finding, 0 known")
	if diff := cmp.Diff(before, r.files()); diff != "" {
		t.Errorf("try changed the repository:\n%s", diff)
	}
	if text := readFile(t, page); !strings.Contains(text, `id="finding-`) {
		t.Errorf("want a page that opens on the finding, got %d bytes", len(text))
	}
	if text := readFile(t, filepath.Join(kept, "scenarios/widget-created.yaml")); !strings.Contains(text, "color: grey") {
		t.Errorf("want a Widget that the webhook has made grey, got\n%s", text)
	}
	replay := lineAfter(t, out, replayLabel)
	shell(t, replay+" --repeat 2", exitFailed)

	// The kept binding also runs a scenario that the user writes.
	write(t, kept, map[string]string{"scenarios/pods.yaml": statefulSetScenario})
	expect(t, []string{"run", filepath.Join(kept, "scenarios/pods.yaml"), "--tree", r.dir, "--package", "./cmd", "--binding", filepath.Join(kept, "operator_test.go")}, exitOK)

	r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
	shell(t, replay, exitOK)
}

// statefulSetScenario has Kubernetes' own controllers create pods while the operator runs in a
// separate process.
const statefulSetScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pods}
given: {crds: [../crds], fixtures: [installation], fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 10s
    apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db, namespace: default}
      spec: {serviceName: db, replicas: 2, selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}}
expect:
  - {name: ready, eventually: 'statefulset("default/db").status.?readyReplicas.orValue(0) == 2', within: 30s}
`

func TestTryFindsMistakes(t *testing.T) {
	const cron = "{size: 1, schedule: '0 * * * *'}"
	for _, test := range []struct {
		name, mistake, sample, flags string
		code                         int
		want                         []string
	}{
		{"a reference that comes later", "deaf", "", "--budget 1", exitFailed, []string{"1. ConfigMap example-0 is never created", "the error of the request to get Secret ends at the marked line", "the Widget is created before the objects that it refers to"}},
		{"a reference that the sample lacks", "deaf", "{size: 1}", "--budget 1 --scenario widget-labelsecretref-created-first", exitFailed, []string{"1. ConfigMap example-0 is never created", "the error of the request to get Secret ends at the marked line", "a sample with spec.labelSecretRef added"}},
		{"a cron job that stops", "jams", cron, "--budget 10 --scenario widget-created", exitFailed, []string{"1. The operator stops creating its periodic ConfigMap"}},
		{"a correct cron job", "", cron, "--budget 1", exitOK, []string{"nothing was found"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if !night.Enabled() && !strings.Contains(test.flags, "--scenario") {
				t.Skip("nightly: searches every scenario")
			}
			r := newRepository(t, test.mistake).withoutEdits().withoutWebhook().withSwitchesOff()
			if test.sample == cron {
				r.withoutReference()
			}
			if test.sample != "" {
				r.sample(test.sample)
			}
			out := r.try(test.flags+" --out "+t.TempDir(), test.code, test.want...)
			if test.code == exitFailed {
				shell(t, lineAfter(t, out, replayLabel), exitFailed)
			}
		})
	}
}

func TestTryGivesEveryScenarioAQuickPassFirst(t *testing.T) {
	// The mistake "travels" is harmless, because the first list is a consistent read.
	out := newPlainRepository(t, "travels").tryCalmly("--budget 31 --scenario widget-created,widget-recreated", exitOK, "1 of 1 kind exercised", "vmreplay init ")
	quick, full, _ := strings.Cut(out, "the full search follows")
	if strings.Count(quick, ": 30 schedules, 0 failed") != 2 || strings.Count(full, ": 31 schedules, 0 failed") != 2 || !strings.Contains(full, "nothing was found") {
		t.Errorf("want two passes over two scenarios, and no finding, got\n%s", out)
	}
}

func TestTryFindsNoHistoryThatBreaksACorrectOperator(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: runs 100 histories")
	}
	newRepository(t, "").try("--budget 1 --histories 100", exitOK, "9 of 9 fields changed\n", "nothing was found")
}

// throttle makes a request, and then waits twenty times as long as the request took.
const throttle = `package main

import (
	"time"
)

func throttled(method, path string, in, out any) error {
	defer func(began time.Time) { time.Sleep(20 * time.Since(began)) }(time.Now())
	return ask(method, path, in, out)
}
`

// With a second for each request, the parts take longer to create than growth-ends allows.
func TestTryTakesASlowStartForNoGrowth(t *testing.T) {
	r := newPlainRepository(t, "")
	r.replace(crdFile, "minimum: 1, maximum: 1", "minimum: 12, maximum: 12")
	r.sample("{size: 12}")
	r.write("cmd/throttle.go", throttle)
	r.replace("cmd/widgets.go", "ask(http.MethodPost, folder", "throttled(http.MethodPost, folder")
	t.Chdir(r.dir)
	out := r.try("--budget 1 --scenario widget-created-slowly --keep vmreplay", exitOK)
	if strings.Contains(out, replayLabel) || strings.Contains(r.read("vmreplay/scenarios/widget-created-slowly.yaml"), "growth-ends") {
		t.Errorf("want no finding, and the check left out of that scenario, got\n%s", out)
	}
	if text := r.read("vmreplay/scenarios/widget-created.yaml"); !strings.Contains(text, "growth-ends") {
		t.Errorf("want the check at the normal speed, got\n%s", text)
	}
}

// With another format than table, standard output has only that format, and two searches agree.
func TestTryFormats(t *testing.T) {
	r := newPlainRepository(t, "stale")
	const flags = "--budget 3 --scenario widget-created"
	out := r.try(flags+" --format json", exitFailed, duplicate)
	if err := clitest.FitsSchema(schemas["explore"](), []byte(out)); err != nil {
		t.Error(err)
	}
	t.Run("two jobs", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: TestTryInterruptedAndResumed also compares two searches")
		}
		if diff := cmp.Diff(out, (&repository{t, r.dir}).try(flags+" --format json --jobs 2", exitFailed)); diff != "" {
			t.Errorf("two searches differ:\n%s", diff)
		}
	})
	reports, err := finding.ReadReports([]byte(out))
	if err != nil || len(reports[0].Findings) != 1 {
		t.Fatalf("want one finding in the first scenario: %v\n%s", err, out)
	}
	if err := os.Mkdir(r.path(".git"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Chdir(r.path("config"))
	r.try(flags+" --jobs 2 --format sarif", exitFailed, `"ruleId": "`+reports[0].Findings[0].ID+`"`, `"uri": "cmd/widgets.go"`)
}

// A companion that the installation starts runs too: here one serves the webhooks. Another one
// never starts, which is reported and does not stop the search.
func TestTryWithCompanions(t *testing.T) {
	r := newRepository(t, "").withoutEdits().withoutReference()
	r.replace("config/manager/webhook.yaml", "{app: manager}", "{app: hooks}")
	manager := r.read(managerFile)
	companion := func(name, flag string) string {
		return "\n---\n" + strings.NewReplacer("name: manager", "name: "+name, "app: manager", "app: "+name, "-mistake=$(MISTAKE)", flag).Replace(manager)
	}
	r.write(managerFile, manager+companion("hooks", "-hooks")+companion("lost", "-no-such-flag"))
	kept := t.TempDir()
	out := r.try(onlyCreation+" --keep "+kept, exitOK, "companion  hooks, built from cmd: -hooks")
	if strings.Count(out, "skipped    lost ") != 1 || strings.Contains(out, "webhooks were skipped") {
		t.Fatalf("want one companion skipped, and one that serves the webhooks, got\n%s", out)
	}
	if text := readFile(t, filepath.Join(kept, "scenarios/widget-created.yaml")); !strings.Contains(text, "color: grey") {
		t.Errorf("want a Widget that the webhook has made grey, got\n%s", text)
	}
	shell(t, strings.Replace(lineAfter(t, out, "to run them:\n"), "scenarios ", "scenarios/widget-created.yaml --repeat 2 ", 1), exitOK)

	expect(t, []string{"init", r.dir}, exitOK)
	t.Chdir(r.dir)
	expect(t, []string{"run", "vmreplay/scenarios/widget-created.yaml"}, exitOK)

	r.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
	if code, out, err := call(t, "try", r.dir); code != exitBadInput || strings.Contains(out, "skipped") || strings.Count(err, "undefined: missing") != 1 {
		t.Errorf("want the compiler's error once, got %d\n%s%s", code, out, err)
	}
}

// lacksSource ends the operator in the way that its mistake names.
const lacksSource = `package main

import (
	"net"
	"os"
)

func need(what string) {
	switch what {
	case "variable":
		panic("URL is not set")
	case "database":
		c, err := net.Dial("tcp", "db:5432")
		if err != nil {
			os.Exit(1)
		}
		c.Write([]byte("hello"))
		if _, err := c.Read(make([]byte, 1)); err != nil {
			os.Exit(1)
		}
	case "file":
		text, err := os.ReadFile("templates/gear.yaml")
		if err != nil {
			panic(err)
		}
		panic("its image has " + string(text))
	}
}
`

// An operator that exits before it reads any sample is not a finding: the error says what it lacks.
func TestTryExplainsWhyTheOperatorDoesNotStart(t *testing.T) {
	for _, lacks := range []struct{ what, out, err string }{
		{"variable", "error    panic: URL is not set\n", "its last log line: panic: URL is not set\n"},
		{"database", "requests to db:5432 cannot be stubbed", "answer the question above"},
		{"file", "", "panic: its image has gears\n"},
	} {
		t.Run(lacks.what, func(t *testing.T) {
			if !night.Enabled() && lacks.what == "file" {
				t.Skip("nightly: searches for the missing file first")
			}
			r := newPlainRepository(t, lacks.what)
			r.replace("cmd/main.go", "flag.Parse()", "flag.Parse()\n\tneed(o.mistake)")
			r.write("cmd/need.go", lacksSource)
			r.write("templates/gear.yaml", "gears")
			r.write("Dockerfile", "FROM small\nWORKDIR /app\nCOPY templates templates\nENTRYPOINT [\"/app/cmd\"]\n")
			code, out, err := call(t, "try", r.dir, "--jobs", "1")
			if code != exitBadInput || strings.Contains(out, replayLabel) || !strings.Contains(out, lacks.out) || !strings.Contains(err, lacks.err) || strings.Contains(err, "TestVMReplay") {
				t.Errorf("want %q and %q, got %d\n%s%s", lacks.out, lacks.err, code, out, err)
			}
		})
	}
}

// A signal ends the search but not its report, and --resume completes it with the same result as
// an uninterrupted search with two jobs.
func TestTryInterruptedAndResumed(t *testing.T) {
	r := newPlainRepository(t, "")
	out, page := t.TempDir(), filepath.Join(t.TempDir(), "found.html")
	journal := filepath.Join(out, ".widget-created-none.journal")
	go func() {
		for t.Context().Err() == nil {
			if text, _ := os.ReadFile(journal); strings.Count(string(text), "\n") > 3 {
				_ = syscall.Kill(os.Getpid(), syscall.SIGINT)
				return
			}
			time.Sleep(time.Millisecond)
		}
	}()
	flags := "--budget 8 --scenario widget-created --format json --out " + out
	r.try(flags+" --report html="+page, exitInconclusive, "interrupted: the results are incomplete")
	for _, path := range []string{page, journal} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
	if diff := cmp.Diff(r.try(flags+" --resume", exitOK), r.try(flags+" --jobs 2", exitOK)); diff != "" {
		t.Errorf("the resumed search differs:\n%s", diff)
	}
	if _, err := os.Stat(journal); err == nil {
		t.Error("the journal of a complete search is still there")
	}
}

func TestTryWithATimeLimit(t *testing.T) {
	newRepository(t, "").try("--for 50ms --format summary", exitOK, "0 new, 0 known, 0 gone", "ended early")
}

// An object from the last release lacks the default that only the current webhook sets.
func TestTryUpgrade(t *testing.T) {
	r := newRepository(t, "trusts").withoutReference().withSwitchesOff()
	history := exec.Command("bash", "-ec", `
git() { command git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false -c tag.gpgsign=false "$@"; }
mv config/manager/webhook.yaml webhook
sed -i.today 's/size: 1/size: 2/' config/samples/widget.yaml
git init --quiet
git add config
git commit --quiet --message=before
git tag v1.0.0
mv webhook config/manager/webhook.yaml
mv config/samples/widget.yaml.today config/samples/widget.yaml
git commit --quiet --all --message=today`)
	history.Dir = r.dir
	if out, err := history.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	r.try("--budget 1 --scenario widget-upgraded", exitFailed, "1. The operator panics", "the Widget exists as in release v1.0.0", "1 new finding, 0 known")
}

// A sample that the operator rejects is replaced by another, and an unknown flag is dropped.
func TestTryReplacesASample(t *testing.T) {
	r := newPlainRepository(t, "")
	r.sample("{size: 1, color: blue}")
	r.write("docs/widget.yaml", "{apiVersion: operator.example/v1, kind: Widget, metadata: {name: example}, spec: {size: 1, color: red}}")
	r.replace(managerFile, "args: [", "args: [--speed=high, ")
	out := r.try(onlyCreation, exitOK, "skipped    --speed=high: the program does not know this flag.",
		"replaced   the Widget in config/samples/widget.yaml with the one in docs/widget.yaml, which gets further; with the first:\n  the Widget reports error: there is no blue\n")
	if strings.Count(out, "the Widget reports") != 1 {
		t.Errorf("want no trouble with the second sample, got\n%s", out)
	}
}

// An operator that creates CRDs at run time gets a sample of one such kind.
func TestTryKindThatTheOperatorDefines(t *testing.T) {
	shareBuildCache(t)
	kept := t.TempDir()
	answers(t, "try testdata/definer --jobs 1 --budget 1 --scenario shed-created,shed-deleted --keep "+kept, exitOK,
		"samples Shed (examples/maps/object.yaml), of a kind that the operator defines for the Blueprint in examples/maps/example.yaml",
		"ran shed-created:", "ran shed-deleted:")
	if text := readFile(t, filepath.Join(kept, "scenarios/shed-created.yaml")); !strings.Contains(strings.Join(strings.Fields(text), " "), "kind: ConfigMap metadata: name: one") {
		t.Errorf("want the Shed's ConfigMap in the final state:\n%s", text)
	}
}

func TestTryRejectsBadInput(t *testing.T) {
	const operator = "../../../fixtures/examples/operator"
	newer := t.TempDir()
	write(t, newer, map[string]string{"known.yaml": "{apiVersion: vmreplay/v2, kind: Baseline, findings: []}"})
	for _, wrong := range []struct{ args, text string }{
		{t.TempDir(), "no main function"},
		{"nowhere", "expected the folder of an operator's repository"},
		{operator + " --main cmd/none", "cmd/none"},
		{operator + " --kind Wigdet", `"Wigdet" (did you mean "Widget"?)`},
		{operator + " --budget 0", "--budget"},
		{operator + " --format jsn", `did you mean "json"?`},
		{operator + " --resume", "--resume: expected --out"},
		{operator + " --update-baseline", "expected --baseline FILE"},
		{operator + " --baseline nowhere.yaml", "add --update-baseline to create it"},
		{operator + " --update-baseline --baseline " + newer + "/known.yaml", "a newer release wrote this baseline"},
		{operator + " --keep " + newer + "/known.yaml/kept", "not a directory"},
	} {
		code, out, err := call(t, append([]string{"try"}, strings.Fields(wrong.args)...)...)
		if code != exitBadInput || strings.Count(out, "\n") > 1 || !strings.Contains(err, wrong.text) {
			t.Errorf("try %s: want exit code 2 and %q, got %d\n%s%s", wrong.args, wrong.text, code, out, err)
		}
	}
}

// Each schedule of the budget stands for five histories.
func TestABaselineEntryNamesTheBudgetOfItsHistory(t *testing.T) {
	r, known := newRepository(t, "order").withoutReference().withoutWebhook().withSwitchesOff(), filepath.Join(t.TempDir(), "baseline.yaml")
	r.try(onlyCreation+" --histories 6 --update-baseline --baseline "+known, exitOK)
	if text := readFile(t, known); !strings.Contains(text, "budget: 2") || strings.Contains(text, "budget: 1") {
		t.Errorf("want the budget of six histories, got\n%s", text)
	}
}

// A baseline entry names a budget that runs the history of its finding, so that a search with fewer
// histories does not call it gone.
func TestTryKeepsABaselineEntryThatNeedsMoreHistories(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestABaselineEntryNamesTheBudgetOfItsHistory covers the entry without a second search")
	}
	r, known := newRepository(t, ""), filepath.Join(t.TempDir(), "baseline.yaml")
	r.replace("cmd/widgets.go", "err != nil || i < size", "err != nil || i >= 0") // parts stay when a Widget shrinks
	r.try("--budget 1 --histories 30 --update-baseline --baseline "+known, exitOK, "is left behind after the Widget changes")
	expect(t, []string{"try", r.dir, "--jobs", "1", "--budget", "1", "--update-baseline", "--baseline", known}, exitOK, "0 removed")
}
