package packs_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// doNothing is a controller that only waits to be stopped.
func doNothing(ctx context.Context, _ *agent.Env) error {
	<-ctx.Done()
	return nil
}

const machine = `timeline:
  - at: 1s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default}
      spec:
        virtualMachineClassName: generic
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        memory: {size: 1Gi}
        cpu: {cores: 1}
`

// TestCompileSaysWhichFieldIsRefused checks that every schema violation in an object is reported at
// the position of its field.
func TestCompileSaysWhichFieldIsRefused(t *testing.T) {
	const refuses = "the API server refuses this object: "
	for _, c := range []struct {
		name, body string
		want       []string
	}{
		{"right", machine, nil},
		{"empty fields, which the server leaves out", "given:\n  objects: [{apiVersion: v1, kind: Secret, metadata: {name: a, namespace: default}, data: {}, type: ''}]\n", nil},
		{"unknown run policy", machine + "        runPolicy: Sometimes\n",
			[]string{`test.yaml:19:20: ` + refuses + `422 Invalid: spec.runPolicy: Unsupported value: "Sometimes"`}},
		{"malformed affinity", machine + "        affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: zone}}}\n",
			[]string{`test.yaml:19:103: ` + refuses + `422 Invalid: spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms`}},
		{"two mistakes", strings.Replace(machine, "{cores: 1}", "{cores: 0}", 1) + "        tolerations: [{key: a}, {effect: 5}]\n",
			[]string{`test.yaml:18:22: ` + refuses + `422 Invalid: spec.cpu.cores`, `test.yaml:19:42: ` + refuses + `422 Invalid: spec.tolerations[1].effect`}},
		{"missing field", strings.Replace(machine, "cpu: {cores: 1}", "runPolicy: Manual", 1),
			[]string{`test.yaml:15:9: ` + refuses + `422 Invalid: spec.cpu: Required value`}},
		{"misspelt field", machine + "        nodeSelektor: {zone: a}\n",
			[]string{`test.yaml:19:23: ` + refuses + `400 BadRequest: unknown field "spec.nodeSelektor"`}},
		{"misspelt field of an item", machine + "        tolerations: [{key: a}, {kay: b}]\n",
			[]string{`test.yaml:19:39: ` + refuses + `400 BadRequest: unknown field "spec.tolerations[1].kay"`}},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := packs.Simulator().Compile(parseScenario(t, c.body+"until: 10s\n"))
			var got []string
			if err != nil {
				got = strings.Split(err.Error(), "\n")
			}
			if len(got) != len(c.want) {
				t.Fatalf("want %d problems, found %q", len(c.want), got)
			}
			for i, want := range c.want {
				if !strings.HasPrefix(got[i], want) {
					t.Errorf("problem %d:\n%s\nwant\n%s", i, got[i], want)
				}
			}
		})
	}
}

// TestTimelineIsValidatedBySchemas checks that objects in the timeline are defaulted, and that a
// timeline patch is validated like any API request.
func TestTimelineIsValidatedBySchemas(t *testing.T) {
	scenario := compileScenario(t, machine+`  - at: 2s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {spec: {runPolicy: Sometimes}}}
until: 10s
expect:
  - name: defaults
    eventually: dvm("default/vm").spec.runPolicy == "AlwaysOnUnlessStoppedManually" && dvm("default/vm").spec.terminationGracePeriodSeconds == 60
    within: 2s
`)
	var hashes []uint64
	for range 2 {
		r := runProgram(t, scenario, doNothing)
		if f := checkResult(t, r, "defaults"); !f.OK {
			t.Error(f.Message)
		}
		if f := checkResult(t, r, check.TimelineHappens); !strings.Contains(f.Message, `spec.runPolicy: Unsupported value: "Sometimes"`) {
			t.Errorf("want the patch refused, found %q", f.Message)
		}
		hashes = append(hashes, r.Trace.Hash)
	}
	if hashes[0] != hashes[1] {
		t.Errorf("two runs have the hashes %016x and %016x", hashes[0], hashes[1])
	}
}

// TestFakesCrashInTheTimeline checks that a fake component that the timeline crashes does nothing
// until it restarts with an empty cache.
func TestFakesCrashInTheTimeline(t *testing.T) {
	scenario := compileScenario(t, `given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler]
timeline:
  - {at: 1s, crash: kube-scheduler}
  - {at: 2s, apply: {apiVersion: v1, kind: Pod, metadata: {name: late, namespace: default}, spec: {containers: [{name: c, image: i}]}}}
  - {name: before, at: 19s, mark: true}
  - {name: back, at: 20s, restart: kube-scheduler}
  - {at: 30s, restart: kube-scheduler}
until: 60s
expect:
  - {name: waits, eventually: '!pod("default/late").spec.?nodeName.hasValue()', within: 500ms, of: before}
  - {name: bound, eventually: 'pod("default/late").spec.?nodeName.hasValue()', within: 5s, of: back}
`)
	r := runProgram(t, scenario, doNothing)
	if r.Red() {
		t.Error(summary(r))
	}
	var starts []string
	for _, s := range r.Trace.Steps {
		if p := s.Point; p.Verb == "crash" || p.Verb == "restart" || p.Verb == engine.VerbStart && p.Process == "kube-scheduler" {
			starts = append(starts, s.At.String()+" "+p.Verb)
		}
	}
	want := []string{"1s crash", "20s restart", "20s start", "30s restart", "30s start"}
	if diff := cmp.Diff(want, starts); diff != "" {
		t.Errorf("(-want +found):\n%s", diff)
	}
	for _, process := range packs.Simulator().Catalog().Killable {
		if process == "kubelet" || process == "ovn-controller" {
			t.Errorf("%s holds what runs on the nodes, and must not be killable", process)
		}
	}
}

func TestSecondMigrationIsRefused(t *testing.T) {
	r := runProgram(t, compileScenario(t, `given: {fixtures: [ovn/vm-on-node-a, ovn/pending-migration]}
timeline:
  - {at: 1s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: second, namespace: default}, spec: {vmiName: vm}}}
until: 2s
`), doNothing)
	if got := checkResult(t, r, check.TimelineHappens).Message; !strings.Contains(got, "the migration default/migration of the machine vm has not ended") {
		t.Errorf("want the webhook's refusal, got %q", got)
	}
}

func TestSpecOfAMigrationIsImmutable(t *testing.T) {
	for merge, refused := range map[string]bool{"{spec: {vmiName: other}}": true, "{spec: {vmiName: vm}}": false, "{metadata: {labels: {a: b}}}": false} {
		r := runProgram(t, compileScenario(t, `given: {fixtures: [ovn/vm-on-node-a, ovn/pending-migration]}
timeline:
  - {at: 1s, patch: {kind: VirtualMachineInstanceMigration, name: default/migration, merge: `+merge+`}}
until: 2s
`), doNothing)
		if !refused {
			if slices.ContainsFunc(r.Checks, func(c check.Result) bool { return c.Name == check.TimelineHappens }) {
				t.Errorf("%s: want no refusal, got %+v", merge, r.Checks)
			}
		} else if got := checkResult(t, r, check.TimelineHappens).Message; !strings.Contains(got, "the spec of a migration cannot be changed") {
			t.Errorf("%s: want the webhook's refusal, got %q", merge, got)
		}
	}
}
