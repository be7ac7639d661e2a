package oracle_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const (
	onlyRestart = "[{name: restart, restartChangesNothing: true}]"
	onlyPath    = "[{name: path, pathIndependent: true}]"
)

// counting returns a Runner that counts its runs.
func counting(runs *int) run.Runner {
	return func(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
		*runs++
		return bubble.Run(newEngine, o)
	}
}

// The probe is not in the trace, and a fault that only the probe would reach stays unapplied.
func TestProbeLeavesTheRunAlone(t *testing.T) {
	late := engine.Fault{Point: "operator: list Site #2", Delay: time.Hour}
	o := sim.Options{Seed: 1, Schedule: []engine.Fault{late}}
	with := runTwice(t, load(t, scenarioText("", "", onlyRestart, create("pod: zone-a"))), "unwatched", o)
	without := runTwice(t, load(t, scenarioText("", "", onlyPath, create("pod: zone-a"))), "unwatched", o)
	if with.Trace.Hash != without.Trace.Hash || len(with.Trace.Steps) != len(without.Trace.Steps) || with.Trace.End != without.Trace.End {
		t.Error(run.Difference(with.Trace, without.Trace))
	}
	if !slices.Equal(with.Unapplied, []string{late.Point}) {
		t.Errorf("got the unapplied faults %v", with.Unapplied)
	}
	for _, want := range []string{`before "False", after "True"`, "operator: update Site shops/shop status"} {
		if !strings.Contains(with.Checks[0].Message, want) {
			t.Errorf("want %q in:\n%s", want, with.Checks[0].Message)
		}
	}
}

func TestLessSpecificOracleFailsAlone(t *testing.T) {
	r := runTwice(t, load(t, scenarioText("", "", onlyRestart, create("size: s"), remove("ConfigMap", ""))), "unwatched", sim.Options{})
	if got, want := verdictOf(r), "restart-changes-nothing: extra ConfigMap"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A child that is created again while the operator's view of its owner is stale is no mistake.
func TestStaleCacheExcusesARecreation(t *testing.T) {
	const lag = "informerDelays: [{process: operator, kind: Site, lag: 5s}]"
	s := load(t, scenarioText("", lag, allChecks, create("size: s"), remove("Site", "propagation: Foreground")))
	r := runTwice(t, s, "ignores-deletion", sim.Options{})
	recreates := slices.ContainsFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == "operator: create ConfigMap shops/shop #2" })
	if !recreates || r.Red() {
		t.Errorf("want a second create (%v) and no failure:\n%s", recreates, messagesOf(r))
	}
}

func TestFurtherRunsAreLazyAndCached(t *testing.T) {
	history := func(events ...string) *run.LoadedScenario { return load(t, scenarioText("", "", onlyPath, events...)) }
	removed := history(create("labels: {a: b}"), edit("labels: null"))
	shared := oracle.NewReferences()
	for _, step := range []struct {
		what, quirks string
		scenario     *run.LoadedScenario
		o            sim.Options
		runs         int
	}{
		{"nothing to fold", "", history(create("size: s")), sim.Options{}, 1},
		{"no difference", "", removed, sim.Options{References: shared}, 2},
		{"another way to the same end", "", history(create(""), edit("size: s"), edit("size: null")), sim.Options{References: shared}, 1},
		{"a difference, in another variant", "sticky", removed, sim.Options{References: shared}, 4},
		{"the first run of a search", "", removed, sim.Options{Bound: time.Minute}, 2},
		{"the second run of a search", "", removed, sim.Options{Bound: time.Minute}, 1},
	} {
		runs := 0
		step.o.Runner = counting(&runs)
		if sim.Run(t, step.scenario, step.quirks, step.o); runs != step.runs {
			t.Errorf("%s: got %d runs, want %d", step.what, runs, step.runs)
		}
	}
}

// The reference run issues other UIDs, which the children hold in their owner references.
func TestMaskedFieldsAreRecorded(t *testing.T) {
	shared := oracle.NewReferences()
	runTwice(t, load(t, scenarioText("", "", onlyPath, create(""), remove("Site", ""), create(""))), "", sim.Options{References: shared})
	if got, want := fmt.Sprint(oracle.MaskedIn(shared)), "metadata.ownerReferences[shop].uid (identity: "; !strings.Contains(got, want) {
		t.Errorf("got the masked fields %s, want %q among them", got, want)
	}
}

func TestWaivers(t *testing.T) {
	history := events(create("labels: {team: a}, extra: true"), edit("labels: null, extra: null"))
	for _, test := range []struct{ given, expect, want string }{
		{"", onlyPath, "path-independent: extra ConfigMap"},
		{"ignore: [{kind: Secret, reason: r}]", onlyPath, "path-independent: extra ConfigMap"},
		{"ignore: [{kind: config*, reason: r}]", onlyPath, ""},
		{"", "[{name: path, pathIndependent: true, ignore: [{kind: ConfigMap, reason: r}]}]", ""},
	} {
		if got := verdictOf(sim.Run(t, load(t, scenarioText(test.given, "", test.expect, history...)), "sticky keeps-extra", sim.Options{})); got != test.want {
			t.Errorf("%s %s: got %q, want %q", test.given, test.expect, got, test.want)
		}
	}
	for entry, want := range map[string]string{
		"{kind: Secret}":                   `needs the field "reason"`,
		"{reason: r}":                      "expected a kind, a field or both",
		"{kind: '*', reason: r}":           "would ignore everything",
		"{field: .spec.size, reason: r}":   "expected a path such as",
		"{field: 'env[a', reason: r}":      "expected a path such as",
		"{feld: data.password, reason: r}": `"field"`,
	} {
		if _, err := parse(t, scenarioText("ignore: ["+entry+"]", "", onlyPath, history...)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", entry, err, want)
		}
	}
}

func TestViolationsHaveDifferentCauses(t *testing.T) {
	s := load(t, scenarioText("", "", onlyPath, create("labels: {team: a}, extra: true"), edit("labels: null, extra: null")))
	id := func(quirk string) string {
		return cause.FaultFreeCause(&sim.Run(t, s, quirk, sim.Options{}).Checks[0]).ID()
	}
	if id("sticky") == id("keeps-extra") {
		t.Error("two different violations have the same ID")
	}
}

func TestStatesOfOneRun(t *testing.T) {
	r := sim.Run(t, load(t, scenarioText("", "", onlyPath, create("size: s"), edit("size: l"), edit("pod: nowhere"))), "", sim.Options{})
	states := state.StatesAt(r.Trace, []string{"operator"}, []time.Duration{20 * time.Second, 40 * time.Second, time.Minute})
	want := []oracle.Difference{{Object: engine.Ref{Kind: "ConfigMap", Namespace: "shops", Name: "shop"}, Field: "data.size", Change: oracle.Changed, Expected: "s", Found: "l"}}
	if diff := cmp.Diff(want, oracle.Compare(states[0], states[1], nil)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if !states[1].Healthy() || states[2].Healthy() || states[2].PodsHealthy() || !states[2].Failing() {
		t.Error("want a healthy state, and then one with a failing pod")
	}
}

func TestHealing(t *testing.T) {
	deleted := events(create("size: s"), remove("ConfigMap", ""))
	const others = `
  - {name: back, eventually: 'configmap("shops/shop") != null', lasting: true, within: 30s}
  - {name: end, finalState: [{apiVersion: v1, kind: ConfigMap, metadata: {name: shop, namespace: shops}}]}
  - {name: none, never: 'configmaps().size() > 0'}`
	for _, test := range []struct {
		quirks, expect, check string
		events                []string
		want                  string
	}{
		{"unwatched", allChecks, "repairs", deleted, "recovers only when the operator restarts"},
		{"unwatched 10m", allChecks, "repairs", deleted, "recovers after 10m"},
		{"unwatched 10h", allChecks, "repairs", deleted, "recovers after 10h"},
		{"sticky", allChecks, "path-independent", events(create("labels: {a: b}"), edit("labels: null")), "never recovers"},
		{"ignores-deletion", allChecks, "cleans-up", events(create("size: s"), remove("Site", "propagation: Foreground")), ""},
		{"unwatched 3m", others, "back", deleted, "recovers after 2m40s"},
		{"unwatched 3m stamps", others, "end", deleted, "recovers after 2m40s"},
		{"", others, "none", deleted, ""},
	} {
		s := load(t, scenarioText("", "", test.expect, test.events...))
		result := func(a run.Aftermath) *run.Result { return sim.Run(t, s, test.quirks, sim.Options{Aftermath: a}) }
		if r := result(run.Aftermath{}); !slices.Contains(r.Failed(), test.check) {
			t.Fatalf("%s: want %s to fail:\n%s", test.quirks, test.check, messagesOf(r))
		}
		if got := consequence.HealingOf(result, test.check).String(); got != test.want {
			t.Errorf("%s, %s: got %q, want %q", test.quirks, test.check, got, test.want)
		}
	}
}

// A loop has no end state and is costly to repeat, but it shows that children are created again.
func TestLoopTakesNoFurtherRun(t *testing.T) {
	text := scenarioText("", "", allChecks, create("size: s"), remove("Site", "propagation: Foreground"))
	runs := 0
	r := sim.Run(t, load(t, strings.Replace(text, "until: 90s", "until: 24s", 1)), "loops", sim.Options{Runner: counting(&runs)})
	if got, want := verdictOf(r), "cleans-up: recreated ConfigMap"; got != want || runs != 1 || r.Trace.End != 24*time.Second {
		t.Errorf("got %q after %d runs, want %q after 1:\n%s", got, runs, want, messagesOf(r))
	}
}
