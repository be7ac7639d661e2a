package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// newDialingRepository returns the fixture with a call that no stub can answer. The operator makes the call when the
// parts exist, and ignores its error. With the mistake "insists", the operator needs the answer before it deletes them.
func newDialingRepository(t *testing.T, mistake string) *repository {
	r := newPlainRepository(t, mistake)
	r.write("cmd/ledger.go", `package main

import (
	"net"
)

func (o *operator) register() error {
	conn, err := net.Dial("tcp", "ledger.example:7000")
	if err != nil {
		return err
	}
	return conn.Close()
}
`)
	r.replace("cmd/widgets.go", "	o.made[key] = int(size)\n", "	o.made[key] = int(size)\n	_ = o.register()\n")
	r.replace("cmd/widgets.go", "		if err := o.remove(w, parts); err != nil {\n",
		"		if o.mistake == \"insists\" && o.register() != nil {\n			return nil\n		}\n		if err := o.remove(w, parts); err != nil {\n")
	return r
}

func TestTryListsADoubtfulFindingApartAndHasNoVerdict(t *testing.T) {
	r, dir := newDialingRepository(t, "insists"), t.TempDir()
	const needs, remedy = "an answer from ledger.example:7000", "vmreplay fake"
	flags := "--budget 2 --scenario widget-created,widget-deleted --format json --update-baseline --baseline " + filepath.Join(dir, "known.yaml") + " --keep " + dir
	for _, format := range []string{"junit", "markdown", "html"} {
		flags += " --report " + format + "=" + filepath.Join(dir, format)
	}
	reports, err := finding.ReadReports([]byte(r.try(flags, exitInconclusive)))
	if err != nil {
		t.Fatal(err)
	}
	var found []finding.Finding
	schedules := 0
	for _, report := range reports {
		found = append(found, report.Findings...)
		schedules = max(schedules, report.Schedules.Total())
	}
	if schedules <= 1 {
		t.Error("expected a search for faults in a sample that is unhealthy but steady, found none")
	}
	if len(found) == 0 {
		t.Fatal("expected a finding about the deletion")
	}
	for _, f := range found {
		if f.Doubt != needs || !strings.Contains(f.Remedy, remedy) || f.Known != nil {
			t.Errorf("expected a doubtful finding with its remedy, outside the baseline, found %+v", f)
		}
	}
	for format, heading := range map[string]string{"junit": "<skipped ", "markdown": "### Doubtful findings", "html": `id="doubtful"`} {
		if text := readFile(t, filepath.Join(dir, format)); !strings.Contains(text, heading) || !strings.Contains(text, remedy) {
			t.Errorf("%s: expected %q and %q", format, heading, remedy)
		}
	}
	if saved, _ := filepath.Glob(filepath.Join(dir, "found", "*")); len(saved) > 0 {
		t.Errorf("expected no regression test, found %v", saved)
	}
	expect(t, []string{"run", found[0].ID, "--repeat", "2"}, exitFailed)
}

// The operator creates one ConfigMap too many, and also reports a metric to a host that nothing answers for.
func TestACallWhoseAnswerNothingReadsLetsNoBugPass(t *testing.T) {
	r := newPlainRepository(t, "stale")
	r.replace("cmd/widgets.go", "	label, err := label(w)\n", "	_ = o.visit(\"http://metrics.example/reconciles\")\n	label, err := label(w)\n")
	r.try("--budget 3 --scenario widget-created", exitInconclusive, "1 doubtful", "needs an answer from metrics.example")
}

func TestTrySaysWhichStepAlwaysFailed(t *testing.T) {
	out := newDialingRepository(t, "").try(onlyCreation, exitOK)
	out = strings.Join(strings.Fields(out), " ")
	for _, text := range []string{"nothing was found, but the operator never got an answer from ledger.example:7000", "unhealthy Widget is searched only as far as it gets"} {
		if !strings.Contains(out, text) {
			t.Errorf("expected %q, found\n%s", text, out)
		}
	}
}

// newStampingRepository returns the fixture with a loop that runs while a condition holds. The operator stamps its only part
// anew until its cache shows the latest stamp, which a cache that always lags never does. It then runs a statement.
func newStampingRepository(t *testing.T, condition, statement string) *repository {
	r := newRepository(t, "")
	r.sample("{size: 1}")
	r.write("cmd/stamp.go", "package main\n\nvar stamp int\n")
	r.replace("cmd/widgets.go", "	label, err := label(w)\n", `	if len(parts) == 1 && `+condition+` {
		if part := parts[0]; part.Data["stamp"] != strconv.Itoa(stamp) {
			stamp++
			part.APIVersion, part.Kind, part.Metadata.ResourceVersion, part.Data = "v1", "ConfigMap", "", maps.Clone(part.Data)
			part.Data["stamp"] = strconv.Itoa(stamp)
			o.queue <- key
			return ask(http.MethodPut, "/api/v1/namespaces/"+w.Metadata.Namespace+"/configmaps/"+part.Metadata.Name, part, nil)
		}
		`+statement+`
	}
	label, err := label(w)
`)
	return r
}

func TestTryDoubtsAHotLoopThatNeedsConstantLag(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: four searches of an operator that is in a hot loop")
	}
	for name, c := range map[string]struct {
		condition, statement, flags string
		exit                        int
		small                       bool
	}{
		"after an edit":             {condition: "size > 1", flags: "--scenario widget-size-changed", exit: exitOK, small: true},
		"in the sample":             {condition: "size > 0", flags: "--histories 0", exit: exitOK},
		"in a history":              {condition: "size > 2", flags: "--histories 60", exit: exitOK},
		"not if it ends in a panic": {condition: "size > 0", statement: `panic("stamped")`, flags: "--histories 0", exit: exitFailed},
	} {
		t.Run(name, func(t *testing.T) {
			r := newStampingRepository(t, c.condition, c.statement)
			if c.small {
				r.withoutReference().withoutWebhook().withSwitchesOff().replace(crdFile, ", enum: [grey, red, blue]", "")
			}
			out := r.try("--budget 1 --min-coverage 0 "+c.flags, c.exit)
			out = strings.Join(strings.Fields(out), " ")
			doubted := strings.Contains(out, "needs a cache that lags behind every write") && strings.Contains(out, "vmreplay confirm")
			if !strings.Contains(out, "is in a hot loop") || doubted != (c.exit == exitOK) {
				t.Errorf("expected a hot loop, which is doubtful only if it fails no gate, found\n%s", out)
			}
		})
	}
}

func TestAHotLoopIsDoubtfulOnlyIfItNeedsConstantLag(t *testing.T) {
	widget := objects.Parse("", []byte("{apiVersion: operator.example/v1, kind: Widget, metadata: {name: example}}"))[0]
	run := &run.Result{Scenario: &run.LoadedScenario{Scenario: &scenario.Scenario{}}, Trace: &engine.Trace{}}
	reference := doubt.Assess(doubt.SampleSetting{Operator: &discover.Operator{}, Sample: &discover.Sample{RepositoryObject: widget}, Guesses: &setup.Guesses{}}, run)
	for needsTiming, want := range map[bool]doubt.Doubt{
		false: {},
		true:  {Needs: "a cache that lags behind every write of the operator", Remedy: "replay it on real servers with vmreplay confirm"},
	} {
		if got := reference.Judge(&doubt.SampleFailure{Run: run, Check: check.HotLoop, NeedsTiming: needsTiming}); got != want {
			t.Errorf("with NeedsTiming: %t, expected %+v, found %+v", needsTiming, want, got)
		}
	}
}

func TestInitAndTryAgreeAboutAnUnhealthySample(t *testing.T) {
	r := newDialingRepository(t, "insists")
	t.Chdir(r.dir)
	expect(t, []string{"init"}, exitOK)
	recorded := r.read("vmreplay/scenarios/widget-created.yaml")
	expect(t, []string{"try", "--jobs", "1", "--histories", "0", "--budget", "1", "--scenario", "widget-created,widget-deleted", "--keep", "vmreplay"}, exitInconclusive, "doubtful")
	if now := r.read("vmreplay/scenarios/widget-created.yaml"); now != recorded || strings.Contains(now, "same-end") {
		t.Errorf("expected the scenario that init recorded, without a final state, found\n%s", now)
	}
	expect(t, []string{"run"}, exitOK)
}
