package packs_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clientcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtapi"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

const subresourcesPath = "/apis/subresources.kubevirt.io/v1/namespaces/default/"

// A virtAPICase is a request to a VM that has the volumes root and, hot-plugged, extra.
type virtAPICase struct {
	strategy string // the default is Always
	status   string // fields of the VM's status
	phase    string // of the VMI; "" for none
	gates    string // the developerConfiguration of a KubeVirt object; "" for none
	path     string // the subresource of the VM, or a path below the namespace
	body     string
	code     int
	want     string // a part of the error, or else of the VM and the VMI in JSON
}

func (c virtAPICase) server(t *testing.T) *apiserver.Server {
	const guest = "{domain: {devices: {disks: [{name: root}, {name: extra}]}}, volumes: [{name: root, dataVolume: {name: image}}, " +
		"{name: extra, persistentVolumeClaim: {claimName: spare, hotpluggable: true}}]}"
	object := func(kind, rest string) map[string]any {
		return clustertest.Content(t, fmt.Sprintf("{apiVersion: kubevirt.io/v1, kind: %s, metadata: {namespace: default, name: vm, %s}", kind, rest))
	}
	all := []map[string]any{object(facts.KindVM, fmt.Sprintf("uid: vm-1}, spec: {runStrategy: %s, template: {spec: %s}}, status: {%s}", cmp.Or(c.strategy, "Always"), guest, c.status))}
	if c.phase != "" {
		const owner = "ownerReferences: [{apiVersion: kubevirt.io/v1, kind: VirtualMachine, name: vm, uid: vm-1, controller: true}]"
		all = append(all, object(facts.KindVMI, fmt.Sprintf("uid: vmi-1, %s}, spec: %s, status: {phase: %s}", owner, guest, c.phase)))
	}
	if c.gates != "" {
		all = append(all, object("KubeVirt", "}, spec: {configuration: {developerConfiguration: "+c.gates+"}}"))
	}
	configuration := apiserver.Resource{Group: "kubevirt.io", Version: "v1", Plural: "kubevirts", Singular: "kubevirt", Kind: "KubeVirt", Namespaced: true}
	s := apiserver.New(apiserver.Options{Resources: slices.Concat(apiserver.Builtin(), facts.Kinds(), []apiserver.Resource{configuration}), Actions: virtapi.Resources()})
	for _, content := range all {
		if _, err := s.Load(content); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestSubresourcesOfVirtAPI(t *testing.T) {
	const (
		accepted, refused, bad = http.StatusAccepted, http.StatusConflict, http.StatusBadRequest

		stopAndStart = `"stateChangeRequests":[{"action":"Stop","uid":"vmi-1"},{"action":"Start"}]`
		starting     = "stateChangeRequests: [{action: Start}]"
		newVolume    = `{"name": "data", "disk": {}, "volumeSource": {"dataVolume": {"name": "data"}}}`
		plugged      = `{"dataVolume":{"hotpluggable":true,"name":"data"},"name":"data"}]`
		toInstance   = "virtualmachineinstances/vm/addvolume"
	)
	for name, c := range map[string]virtAPICase{
		"start when halted":        {strategy: "Halted", path: "start", code: accepted, want: `"runStrategy":"Always"`},
		"start as a dry run":       {strategy: "Halted", path: "start", body: `{"dryRun": ["All"]}`, code: accepted, want: `"runStrategy":"Halted"`},
		"start by request":         {strategy: "Manual", status: "startFailure: {consecutiveFailCount: 1}", path: "start", code: accepted, want: `"status":{"stateChangeRequests":[{"action":"Start"}]}`},
		"start after the end":      {strategy: "Manual", phase: "Failed", path: "start", code: accepted, want: stopAndStart},
		"start twice":              {strategy: "Manual", status: starting, path: "start", code: http.StatusInternalServerError, want: "stop/start already underway"},
		"start when running":       {phase: "Running", path: "start", code: refused, want: `virtualmachine.kubevirt.io \"vm\": VM is already running`},
		"start under Always":       {path: "start", code: refused, want: "Always does not support manual start requests"},
		"start after a failure":    {strategy: "RerunOnFailure", phase: "Failed", path: "start", code: refused, want: "from failed state"},
		"start of another VM":      {path: "virtualmachines/other/start", code: http.StatusNotFound, want: `virtualmachine.kubevirt.io \"other\" not found`},
		"start with a wrong body":  {path: "start", body: `{"paused": 3}`, code: bad, want: "Can not unmarshal Request body"},
		"stop under Always":        {phase: "Running", path: "stop", code: accepted, want: `"runStrategy":"Halted"`},
		"stop replaces a start":    {strategy: "Manual", status: starting, phase: "Pending", path: "stop", code: accepted, want: `[{"action":"Stop","uid":"vmi-1"}]`},
		"stop when stopped":        {strategy: "Manual", path: "stop", code: refused, want: "VM is not running"},
		"stop when stopping":       {strategy: "Halted", phase: "Running", path: "stop", code: refused, want: "with a shorter graceperiod"},
		"stop by force":            {strategy: "Halted", phase: "Running", path: "stop", body: `{"gracePeriod": 0}`, code: accepted, want: `"terminationGracePeriodSeconds":0`},
		"restart":                  {phase: "Running", path: "restart", code: accepted, want: stopAndStart},
		"restart by force":         {phase: "Running", path: "restart", body: `{"gracePeriodSeconds": 0}`, code: accepted, want: `"terminationGracePeriodSeconds":1`},
		"restart with grace":       {phase: "Running", path: "restart", body: `{"gracePeriodSeconds": 5}`, code: bad, want: "only gracePeriod=0"},
		"restart when halted":      {strategy: "Halted", path: "restart", code: refused, want: "Halted does not support manual restart requests"},
		"restart without a VMI":    {path: "restart", code: refused, want: "VM is not running"},
		"add by request":           {path: "addvolume", body: newVolume, code: accepted, want: `"volumeRequests":[{"addVolumeOptions":{"disk":{"name":"data"}`},
		"add to the template":      {gates: "{}", path: "addvolume", body: newVolume, code: accepted, want: plugged},
		"add without a gate":       {gates: "{disabledFeatureGates: [DeclarativeHotplugVolumes]}", path: "addvolume", body: newVolume, code: bad, want: "feature gate"},
		"add to a VMI":             {gates: "{featureGates: [HotplugVolumes]}", phase: "Running", path: toInstance, body: newVolume, code: accepted, want: plugged},
		"add to an owned VMI":      {gates: "{}", phase: "Running", path: toInstance, body: newVolume, code: bad, want: "VMI default/vm is owned by a VM"},
		"add to a starting VMI":    {phase: "Scheduling", path: toInstance, body: newVolume, code: refused, want: "VMI is not running"},
		"add without a disk":       {path: "addvolume", body: `{"name": "data"}`, code: bad, want: "requires disk"},
		"add a name again":         {path: "addvolume", body: strings.Replace(newVolume, "data", "root", 1), code: refused, want: "volume with that name already exists"},
		"add a claim again":        {path: "addvolume", body: strings.Replace(newVolume, `"data"}}`, `"image"}}`, 1), code: refused, want: "volume source [image]"},
		"add during its removal":   {status: "volumeRequests: [{removeVolumeOptions: {name: data}}]", path: "addvolume", body: newVolume, code: refused, want: "still being processed"},
		"remove by request":        {path: "removevolume", body: `{"name": "extra"}`, code: accepted, want: `"volumeRequests":[{"removeVolumeOptions":{"name":"extra"}}]`},
		"remove from the template": {gates: "{}", path: "removevolume", body: `{"name": "extra"}`, code: accepted, want: `"volumes":[{"dataVolume":{"name":"image"},"name":"root"}]`},
		"remove the boot disk":     {path: "removevolume", body: `{"name": "root"}`, code: refused, want: "not hotpluggable"},
		"remove an unknown volume": {path: "removevolume", body: `{"name": "data"}`, code: refused, want: "does not exist"},
		"another subresource":      {path: "migrate", code: http.StatusNotFound, want: "page not found"},
	} {
		t.Run(name, func(t *testing.T) {
			s := c.server(t)
			if !strings.Contains(c.path, "/") {
				c.path = "virtualmachines/vm/" + c.path
			}
			response := s.Serve(&engine.Request{Method: http.MethodPut, Path: subresourcesPath + c.path, Body: []byte(c.body)})
			got := string(response.Body)
			for _, o := range slices.Concat(s.List(facts.KindVM, ""), s.List(facts.KindVMI, "")) {
				text, _ := json.Marshal(o.Content())
				got += string(text)
			}
			if response.Status != c.code || !strings.Contains(got, c.want) {
				t.Errorf("want %d with %s, got %d with %s", c.code, c.want, response.Status, got)
			}
		})
	}
}

func TestProgramCallsVirtAPI(t *testing.T) {
	s := compileScenario(t, `given: {fixtures: [ovn/vm-on-node-a, ovn/machine]}
until: 3s
expect: [{name: halts, eventually: 'vm("default/vm").spec.runStrategy == "Halted"', within: 1s}]`)
	program := func(ctx context.Context, env *agent.Env) error {
		client := clientcorev1.NewForConfigOrDie(sim.RESTConfig(env)).RESTClient()
		put := func(subresource string) error {
			return client.Put().AbsPath(subresourcesPath, "virtualmachines/vm", subresource).Body([]byte("{}")).Do(ctx).Error()
		}
		if err := put("start"); !apierrors.IsConflict(err) {
			return fmt.Errorf("want a conflict, got %w", err)
		}
		if err := put("stop"); err != nil {
			return err
		}
		return waits(ctx, env)
	}
	r := runProgram(t, s, program)
	const point = "kube-ovn-controller: update VirtualMachine default/vm stop #1"
	if r.Red() || !slices.ContainsFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == point }) {
		t.Errorf("want a pass with the point %q, got %s", point, summary(r))
	}
	if again := runProgram(t, s, program); again.Trace.Hash != r.Trace.Hash {
		t.Error("the second run differs")
	}
}

func TestEventOfVirtAPIInTheWrongState(t *testing.T) {
	const fixtures = "ovn/vm-on-node-a, ovn/machine"
	wantRefusal(t, refusalOf(t, fixtures, unchangedVMI, "virtAPI: {call: start, vm: default/vm}"), `virtualmachine.kubevirt.io "vm": VM is already running`)
	wantRefusal(t, refusalOf(t, fixtures, unchangedVMI, "virtAPI: {call: start, vm: default/vm}, mayBeRejected: true"), "")
}

// A fault of a search may delay the start of a VM beyond the time of its restart.
func TestUserOfASearchRepeatsARefusedCall(t *testing.T) {
	s := compileScenario(t, `given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, virt-controller, virt-handler]
timeline:
  - {at: 1s, virtAPI: {call: restart, vm: default/vm}}
  - {at: 0s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachine, metadata: {namespace: default, name: vm}, spec: {runStrategy: Always, template: {spec: {domain: {devices: {}}}}}}}
schedule: [{point: "virt-controller: create VirtualMachineInstance default/vm #1", delay: 3s}]
until: 20s`)
	if r := sim.Run(t, s, "none", sim.Options{}); !r.Red() {
		t.Errorf("want the restart refused, got %s", summary(r))
	}
	if r := sim.Run(t, s, "none", sim.Options{Bound: time.Minute}); r.Red() {
		t.Error(summary(r))
	}
}

func TestBadCallOfVirtAPI(t *testing.T) {
	for call, want := range map[string]string{
		"{call: reboot, vm: default/vm}":                          `"reboot"`,
		"{call: start}":                                           "does not specify its object",
		"{call: start, vmi: default/vm}":                          "write vm instead of vmi",
		"{call: stop, vm: default/vm, options: {grace: 0}}":       `unknown field "grace"`,
		"{call: stop, vm: default/vm, options: {gracePeriod: a}}": "expected the options of stop",
	} {
		_, err := loadText(scenarioHeader+"timeline: [{at: 1s, virtAPI: "+call+"}]", packs.Simulator().Catalog())
		if _, isListed := errors.AsType[scenario.Errors](err); !isListed || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want an error with %s, got %v", call, want, err)
		}
	}
}

func TestCallThatAFakeIgnoresIsReported(t *testing.T) {
	s := compileScenario(t, `given:
  fakes: [virt-controller]
  objects: [{apiVersion: kubevirt.io/v1, kind: VirtualMachine, metadata: {namespace: default, name: vm}, spec: {runStrategy: Manual, template: {spec: {domain: {devices: {}}}}}}]
timeline: [{at: 1s, virtAPI: {call: start, vm: default/vm, options: {paused: true}}}]
until: 3s`)
	wantWarnings(t, ignoredIn(t, s, waits), "test.yaml:11: VirtualMachine default/vm: the fake virt-controller does not implement status.stateChangeRequests[0].data")
}
