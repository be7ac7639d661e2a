package packs_test

import (
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func waits(ctx context.Context, _ *agent.Env) error {
	<-ctx.Done()
	return nil
}

// connects stands for the real controller, whose OVSDB server loads its rows from the store.
func connects(ctx context.Context, env *agent.Env) error {
	if _, err := env.Call(ctx, ovsdbstore.System, "rows"); err != nil {
		return err
	}
	return waits(ctx, env)
}

// ignoredIn runs a scenario twice with a program in place of its controller, and returns what the simulation ignores.
func ignoredIn(t *testing.T, s *run.LoadedScenario, program agent.Program) checklint.Ignored {
	t.Helper()
	first := simulator.IgnoredInputs(runProgram(t, s, program), true)
	if diff := cmp.Diff(first, simulator.IgnoredInputs(runProgram(t, s, program), true)); diff != "" {
		t.Errorf("the second run differs (-first +second):\n%s", diff)
	}
	return first
}

// wantWarnings compares each warning, written as "file:line: message", with a subtree of that text.
func wantWarnings(t *testing.T, got checklint.Ignored, want ...string) {
	t.Helper()
	var lines []string
	for _, w := range got.Warnings {
		lines = append(lines, fmt.Sprintf("%s:%d: %s", filepath.Base(w.Pos.File), w.Pos.Line, w.Message))
	}
	if !slices.EqualFunc(lines, want, strings.Contains) {
		t.Errorf("want the warnings\n%s\ngot\n%s", strings.Join(want, "\n"), strings.Join(lines, "\n"))
	}
}

func loadFile(t *testing.T, path string) *run.LoadedScenario {
	t.Helper()
	all, err := packs.Simulator().Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func TestClonedDataVolumeIsReported(t *testing.T) {
	s := loadFile(t, "testdata/ignored/data-volume.yaml")
	wantWarnings(t, ignoredIn(t, s, waits), "data-volume.yaml:18: VirtualMachine default/vm: the fake cdi does not implement spec.dataVolumeTemplates[0].spec.source.pvc,")

	ofGenerated := simulator.IgnoredInputs(runProgram(t, s, waits), false)
	wantWarnings(t, ofGenerated)
	wantLines(t, strings.Join(ofGenerated.Notes, "\n"), "dataVolumeTemplates.spec.source.pvc of the kind VirtualMachine, which the scenario uses")
}

func TestRowThatMissesTheDatabaseIsReported(t *testing.T) {
	const row = "leftover-rows.yaml:8: AddressSet wall.default.ingress.allow.IPv4.0: "
	s := loadFile(t, "testdata/ignored/leftover-rows.yaml")
	wantWarnings(t, ignoredIn(t, s, connects))
	wantWarnings(t, ignoredIn(t, s, waits), row+"the fake OVN database does not implement externalIDs")
}

func TestEventsOnPortsReachOnlyTheFakeDatabase(t *testing.T) {
	s := compileScenario(t, `given: {fixtures: [ovn/port]}
timeline:
  - {at: 1s, patch: {kind: LogicalSwitchPort, name: vm.default, merge: {options: {requested-chassis: node-b}}}}
  - {at: 2s, delete: {kind: LogicalSwitchPort, name: vm.default}}
until: 3s`)
	const events = ": LogicalSwitchPort vm.default: the OVN database does not implement events"
	wantWarnings(t, ignoredIn(t, s, connects), "test.yaml:10"+events, "test.yaml:11"+events)
	wantWarnings(t, ignoredIn(t, s, waits))
}

func TestIgnoredFields(t *testing.T) {
	const (
		pod       = "{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: a, labels: {any: label}}, spec: {containers: [{name: a, image: a}], %s}}"
		vm        = "{apiVersion: kubevirt.io/v1, kind: VirtualMachine, metadata: {namespace: default, name: a, annotations: {%s}}, spec: {runStrategy: Halted, template: {spec: {%s}}}}"
		guest     = "domain: {devices: {disks: [{name: a}]}, memory: {guest: 1Gi}}, "
		claim     = guest + "volumes: [{name: a, persistentVolumeClaim: {claimName: a, hotpluggable: %v}}]"
		ofHost    = guest + "volumes: [{name: a, hostDisk: {path: /a, type: Disk}}%s]"
		allowName = "vmreplay/allow-ignored: 'spec.other, spec.template.spec.volumes.hostDisk'"
		preferred = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}}"
		kubevirt  = "[virt-controller, virt-handler]"
	)
	halted := fmt.Sprintf(vm, "", guest)
	running := strings.Replace(halted, "Halted", "Always", 1)
	plugClaim := "merge: {spec: {template: {spec: {" + fmt.Sprintf(claim, true) + "}}}}"
	for name, tc := range map[string]struct {
		fakes, object, patch string
		want                 []string
	}{
		"labels and images": {fakes: "cluster", object: fmt.Sprintf(pod, "hostNetwork: false")},
		"a guest's memory and image": {fakes: kubevirt,
			object: fmt.Sprintf(vm, "", guest+"volumes: [{name: a, containerDisk: {image: a}}]")},
		"a fake that does not run": {fakes: "[kubelet]", object: fmt.Sprintf(pod, preferred)},
		"a preference": {fakes: "[scheduler]", object: fmt.Sprintf(pod, preferred),
			want: []string{"the fake scheduler does not implement spec.affinity.nodeAffinity.preferred"}},
		"a priority among free nodes": {fakes: "cluster", object: fmt.Sprintf(pod, "priority: 5")},
		"a priority without a free node": {fakes: "cluster", object: fmt.Sprintf(pod, "priority: 5, nodeSelector: {a: b}"),
			want: []string{"the fake scheduler does not implement spec.priority"}},
		"a pod template": {fakes: "[kubelet]",
			object: "{apiVersion: batch/v1, kind: Job, metadata: {namespace: default, name: a}, spec: {template: {spec: {hostNetwork: true, restartPolicy: Never, containers: [{name: a, image: a}]}}}}",
			want:   []string{"the fake kubelet does not implement spec.template.spec.hostNetwork"}},
		"a clone": {fakes: "[volumes]",
			object: "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {namespace: default, name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, dataSource: {kind: PersistentVolumeClaim, name: b}}}",
			want:   []string{"the fake volumes does not implement spec.dataSource"}},
		"a hot-plugged claim": {fakes: kubevirt, object: fmt.Sprintf(vm, "", fmt.Sprintf(claim, true))},
		"any other claim":     {fakes: kubevirt, object: fmt.Sprintf(vm, "", fmt.Sprintf(claim, false))},
		"an allowed field":    {fakes: kubevirt, object: fmt.Sprintf(vm, allowName, fmt.Sprintf(ofHost, ""))},
		"another field":       {fakes: kubevirt, object: fmt.Sprintf(vm, allowName, fmt.Sprintf(ofHost, ", {name: b, ephemeral: {persistentVolumeClaim: {claimName: b}}}")), want: []string{"ephemeral"}},
		"a request in the status": {fakes: kubevirt, object: fmt.Sprintf(vm, "", guest),
			patch: "subresource: status, merge: {status: {memoryDumpRequest: {claimName: a, phase: Associating}}}",
			want:  []string{"test.yaml:9: VirtualMachine default/a: the fake virt-controller does not implement status.memoryDumpRequest"}},
		"a claim for the next start": {fakes: kubevirt, object: halted, patch: plugClaim},
		"a claim in the template of a running VM": {fakes: kubevirt, object: running, patch: plugClaim,
			want: []string{"test.yaml:9: VirtualMachine default/a: the fake virt-controller does not implement hot-plugging without status.volumeRequests"}},
		"another volume of a running VM": {fakes: kubevirt, object: running,
			patch: "merge: {spec: {template: {spec: {volumes: [{name: a, containerDisk: {image: a}}]}}}}"},
		"a hot-plugged network": {fakes: kubevirt, object: fmt.Sprintf(vm, "", guest),
			patch: "merge: {spec: {template: {spec: {networks: [{name: b, multus: {networkName: b}}]}}}}",
			want:  []string{"does not implement a change of spec.template.spec.networks"}},
	} {
		t.Run(name, func(t *testing.T) {
			body := fmt.Sprintf("given: {fakes: %s, objects: [%s]}\n", tc.fakes, tc.object)
			if tc.patch != "" {
				body += "timeline: [{at: 1s, patch: {kind: VirtualMachine.kubevirt.io, name: default/a, " + tc.patch + "}}]\n"
			}
			wantWarnings(t, ignoredIn(t, compileScenario(t, body+"until: 3s"), waits), tc.want...)
		})
	}
}

func TestIgnoredFieldOfAFixtureHasTheFixturesLine(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"a.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: a}\ngiven: {fixtures: [agent], fakes: [kubelet]}\ncontrollers: [{name: a, type: kube-ovn}]\nuntil: 1s",
		"fixtures/agent.yaml": `apiVersion: vmreplay/v1alpha1
kind: Fixture
objects:
  - apiVersion: v1
    kind: Pod
    metadata: {namespace: default, name: agent}
    spec:
      containers: [{name: a, image: a}]
      hostNetwork: true`,
	})
	wantWarnings(t, ignoredIn(t, loadFile(t, filepath.Join(dir, "a.yaml")), waits), "agent.yaml:9: Pod default/agent")
}

func TestIgnoredFieldOfASampleIsANote(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"pod.yaml": `given: {fakes: [kubelet]}
sample: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: a}, spec: {hostNetwork: true, containers: [{name: a, image: a}]}}`,
		"a.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: a}
given: {operator: Pod}
controllers: [{name: a, type: kube-ovn}]
timeline: [{at: 1s, apply: {sample: Pod, spec: {os: {name: windows}}}}]
until: 2s`,
	})
	catalog := packs.Simulator().Catalog()
	catalog.Setups = dir
	parsed, err := scenario.Load(scenario.OnDisk(dir), "a.yaml", nil, catalog)
	if err != nil {
		t.Fatal(err)
	}
	s, err := packs.Simulator().Compile(parsed)
	if err != nil {
		t.Fatal(err)
	}
	got := ignoredIn(t, s, waits)
	wantWarnings(t, got, `a.yaml:6: Pod default/a: the fake kubelet does not implement the value "windows" of spec.os.name`)
	wantLines(t, strings.Join(got.Notes, "\n"), "spec.hostNetwork")
}

func TestIgnoredFieldOfAControllerIsANote(t *testing.T) {
	got := ignoredIn(t, compileScenario(t, "given: {fakes: cluster}\nuntil: 5s"), func(ctx context.Context, env *agent.Env) error {
		pods := clientcorev1.NewForConfigOrDie(sim.RESTConfig(env)).Pods("default")
		for _, name := range []string{"a", "b"} {
			spec := corev1.PodSpec{HostNetwork: true, Containers: []corev1.Container{{Name: "a", Image: "a"}}}
			if _, err := pods.Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}, metav1.CreateOptions{}); err != nil {
				return err
			}
		}
		return waits(ctx, env)
	})
	want := checklint.Ignored{Notes: []string{"the fake kubelet does not implement spec.hostNetwork of the kind Pod, which kube-ovn-controller uses"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestBuiltInScenariosUseOnlyWhatIsImplemented(t *testing.T) {
	all, err := packs.Simulator().Load()
	if err != nil || len(all) == 0 {
		t.Fatalf("want the built-in scenarios, got %d and %v", len(all), err)
	}
	for _, s := range all {
		wantWarnings(t, simulator.IgnoredInputs(&sim.Result{Scenario: s, Trace: &engine.Trace{}}, true))
	}
}

// TestEveryFakeStatesWhatItImplements also finds a misspelled field, for which the right spelling would get a warning.
func TestEveryFakeStatesWhatItImplements(t *testing.T) {
	fakes := cluster.Fakes()
	for _, p := range packs.All() {
		fakes = append(fakes, p.Fakes...)
		for _, system := range p.Systems {
			if implemented.OfSystem(system.Name) == nil {
				t.Errorf("the system %s has no statement: call implemented.BySystem", system.Name)
			}
		}
	}
	for _, d := range fakes {
		statement := implemented.OfFake(d.Name)
		if statement == nil {
			if isRealCode := d.Run != nil; !isRealCode {
				t.Errorf("the fake %s has no statement: call implemented.ByFake", d.Name)
			}
			continue
		}
		for _, subtree := range statement.Subtrees {
			if subtree.Kind != northbound.Kind { // a row has no Go type
				checkSubtree(t, d.Name, subtree)
			}
		}
	}
}

func checkSubtree(t *testing.T, fake string, subtree implemented.Subtree) {
	var at reflect.Type
	for _, r := range packs.Simulator().Resources() {
		if r.Kind == subtree.Kind && at == nil {
			at = reflect.TypeOf(r.New())
		}
	}
	for name := range strings.FieldsFuncSeq(subtree.At, func(r rune) bool { return r == '.' }) {
		at = jsonField(at, name)
	}
	checkFields(t, fake+": "+subtree.Kind+" "+subtree.At, at, subtree.Fields)
}

func checkFields(t *testing.T, path string, of reflect.Type, f implemented.FieldSet) {
	names := slices.Concat(f.Honoured, f.Data)
	for name := range f.DataUnless {
		names = append(names, name)
	}
	for name := range f.Values {
		names = append(names, name)
	}
	for name, nested := range f.Nested {
		names = append(names, name)
		checkFields(t, path+"."+name, jsonField(of, name), nested)
	}
	for _, name := range names {
		if jsonField(of, name) == nil {
			t.Errorf("%s has no field %s", path, name)
		}
	}
}

// jsonField returns the type of a struct's field by its JSON name, or nil.
func jsonField(of reflect.Type, name string) reflect.Type {
	if of == nil {
		return nil
	}
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice {
		of = of.Elem()
	}
	for _, field := range reflect.VisibleFields(of) {
		if tag, _, _ := strings.Cut(field.Tag.Get("json"), ","); tag == name {
			return field.Type
		}
	}
	return nil
}
