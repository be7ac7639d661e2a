package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// The checkouts of these tests are fixtures that the packs take for forks: launchers for KubeVirt, and switches for Kube-OVN.

// vmRuns passes only with the program of launchers, which calls every VM Running. The fake needs a scheduler for that.
const vmRuns = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-runs}
given: {fakes: [virt-controller]}
CONTROLLERS
timeline:
  - name: created
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
until: 30s
expect:
  - {name: runs, eventually: 'vm("default/vm").?status.?printableStatus.orValue("") == "Running"', within: 10s, of: created}
`

const (
	ofModel    = "controllers: [{name: ports, type: kube-ovn}]"
	ofOwnTree  = "controllers: [{name: operator, type: tree}]"
	isKubeVirt = "virt-controller is the checkout ../kubevirt"
)

func vmRunsWith(controllers string) string {
	return strings.Replace(vmRuns, "CONTROLLERS", controllers, 1)
}

// besideCheckouts creates the folders kubevirt, kube-ovn and elsewhere, and changes into one of them.
func besideCheckouts(t *testing.T, name string) *repository {
	t.Helper()
	shareBuildCache(t)
	parent := t.TempDir()
	for folder, fixture := range map[string]string{"kubevirt": "launchers", "kube-ovn": "switches"} {
		if err := os.CopyFS(filepath.Join(parent, folder), os.DirFS("../../../fixtures/examples/"+fixture)); err != nil {
			t.Fatal(err)
		}
	}
	write(t, parent, map[string]string{"elsewhere/.keep": ""})
	t.Chdir(filepath.Join(parent, name))
	return &repository{t, filepath.Join(parent, name)}
}

func TestRealNeighbourReplacesItsFake(t *testing.T) {
	r := besideCheckouts(t, "elsewhere")
	for _, controllers := range []string{"", ofModel} {
		r.write("vm-runs.yaml", vmRunsWith(controllers))
		answers(t, "run vm-runs.yaml --variant none", exitFailed, "runs")
		answers(t, "run vm-runs.yaml --variant none --real kubevirt=../kubevirt --repeat 2", exitOK, isKubeVirt)
	}
	answers(t, "compare vm-runs.yaml --variant both --real kubevirt=../kubevirt", exitFailed, "vm-runs both fail pass! kubevirt")

	r.write("vmreplay.yaml", "{apiVersion: vmreplay/v1alpha1, kind: Project, real: {kubevirt: ../kubevirt}}")
	for _, flags := range []string{"", "--real kubevirt", "--real all"} {
		answers(t, "run vm-runs.yaml --variant none "+flags, exitOK, isKubeVirt)
	}
	answers(t, "run vm-runs.yaml --variant none --real none", exitFailed, "runs")
	for _, flags := range []string{"", "--real kubevirt=../kubevirt"} {
		answers(t, "run scenarios/ovn/target-pod-not-created.yaml "+flags, exitOK,
			"the real neighbour kubevirt has no effect on 1 scenario without the fake virt-controller: target-pod-not-created")
	}
}

func TestRealNeighbourRunsTheSameHoweverItIsNamed(t *testing.T) {
	r := besideCheckouts(t, "elsewhere")
	hash := func(flags ...string) string {
		return lineAfter(t, expect(t, append([]string{"run", "vm-runs.yaml", "--format", "json"}, flags...), exitOK), `"hash":`)
	}
	r.write("vm-runs.yaml", vmRunsWith(""))
	want := hash("--real", "kubevirt=../kubevirt")
	r.write("vmreplay.yaml", "{apiVersion: vmreplay/v1alpha1, kind: Project, real: {kubevirt: ../kubevirt}}")
	ofProject := hash()
	r.write("vm-runs.yaml", strings.Replace(vmRunsWith("controllers: [{name: virt-controller, tree: kubevirt}]"), "given: {fakes: [virt-controller]}", "", 1))
	if named := hash(); ofProject != want || named != want {
		t.Errorf("want the hash %s of the flag, got %s with vmreplay.yaml and %s with tree", want, ofProject, named)
	}
}

// The real virt-controller starts no migration while the cluster has two configurations.
func TestConfigurationOfARealNeighbourGivesWay(t *testing.T) {
	besideCheckouts(t, "elsewhere").write("own.yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: own}
given: {fakes: [virt-controller], objects: [{apiVersion: kubevirt.io/v1, kind: KubeVirt, metadata: {namespace: platform, name: config}}]}
until: 1s
expect: [{name: only-ours, allowAbsent: true, always: 'kubevirt("platform/config") != null && kubevirt("kubevirt/kubevirt") == null'}]
`)
	answers(t, "run own.yaml --real kubevirt=../kubevirt --repeat 2", exitOK, isKubeVirt)
}

func TestFindingKeepsItsRealNeighbour(t *testing.T) {
	r := besideCheckouts(t, "elsewhere")
	r.write("vm-runs.yaml", strings.Replace(vmRunsWith(ofModel), `== "Running"`, `== "Stopped"`, 1))
	out := expect(t, strings.Fields("explore vm-runs.yaml --variant none --budget 2 --jobs 2 --real kubevirt=../kubevirt --out found"), exitFailed, isKubeVirt)
	id := strings.Fields(lineAfter(t, out, replayLabel))[2]
	if strings.HasSuffix(id, ".yaml") {
		id = strings.TrimSuffix(id[strings.LastIndex(id, "-")+1:], ".yaml")
	}
	answers(t, "run "+id+" --repeat 2", exitFailed, isKubeVirt)
	cached := expect(t, strings.Fields("explore vm-runs.yaml --variant none --budget 2 --jobs 1 --real kubevirt=../kubevirt"), exitFailed, "vmreplay show "+id)
	if got, want := lineAfter(t, cached, replayLabel), "vmreplay run "+id+" --real kubevirt=../kubevirt"; got != want {
		t.Errorf("want the replay %q, got %q", want, got)
	}
	answers(t, "run found --variant none", exitBadInput, "expected a checkout of KubeVirt, found none: pass --real kubevirt=DIR")
	answers(t, "run found --variant none --real kubevirt=../kubevirt", exitFailed, isKubeVirt)
}

func TestRealNeighbourBesideTheTreeUnderTest(t *testing.T) {
	r := besideCheckouts(t, "kube-ovn")
	r.applyPatch("01-retry-unknown-node.diff")
	// The target pod is written by hand, so only the VM's status shows the real neighbour.
	r.write("late-pod.yaml", strings.NewReplacer(
		"name: vm-runs", "name: late-pod",
		"given: {", "given: {fixtures: [ovn/two-nodes, ovn/port, ovn/pending-migration], ",
		"until: 30s\nexpect:", `  - {at: 2s, patch: {kind: VirtualMachineInstanceMigration, name: default/migration, subresource: status, merge: {status: {phase: Scheduling}}}}
  - name: pod
    at: 4s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: target, namespace: default, labels: {kubevirt.io/migrationJobUID: migration-1}}
      spec: {nodeName: node-b, containers: [{name: compute, image: virt-launcher}]}
until: 30s
expect:
  - {name: set-up, eventually: 'port("vm.default").?options.orValue({}).size() > 0', within: 20s, of: pod}`,
	).Replace(vmRunsWith(ofOwnTree)))
	r.commitAll()
	const beside = " --real kubevirt=../kubevirt"
	answers(t, "run late-pod.yaml --repeat 2"+beside, exitFailed, isKubeVirt, "set-up: not true")
	answers(t, "run late-pod.yaml --real kube-ovn=."+beside, exitFailed, isKubeVirt)
	if night.Enabled() { // a patch set needs one more build
		answers(t, "gate --scenarios late-pod.yaml --patches "+filepath.Join(switchesPatches, "02-*.diff")+beside, exitOK, "retry-missing-pod late-pod")
	}
	r.applyPatch("02-retry-missing-pod.diff")
	answers(t, "diff HEAD --prove late-pod.yaml"+beside, exitOK, "late-pod", isKubeVirt)

	// A tree of the project can replace the fake too, or run under its name.
	expect(t, []string{"init", "--budget", "1"}, exitOK)
	r.write("installed.yaml", "{apiVersion: kubevirt.io/v1, kind: KubeVirt, metadata: {namespace: kubevirt, name: kubevirt}}")
	r.write("more.yaml", schemalessCRD("kubevirt.io", "KubeVirt", "Namespaced")+"\n---\n"+schemalessCRD("spare.kubevirt.io", "Spare", "Cluster"))
	answers(t, "run already-scheduled", exitOK, "already-scheduled")
	r.replace("vmreplay.yaml", "trees:\n", "trees:\n  - {name: other, dir: ../kubevirt, package: ./cmd/virt-controller, main: {env: {POD_NAMESPACE: kubevirt}}, plays: virt-controller, objects: [installed.yaml]}\n")
	r.replace("vmreplay.yaml", "crds: [", "crds: [more.yaml, ")
	answers(t, "run late-pod.yaml --real other --crds more.yaml --repeat 2", exitOK, "virt-controller is the tree other")
	r.replace("late-pod.yaml", "fakes: [virt-controller]", "objects: ["+r.read("installed.yaml")+"]")
	r.replace("late-pod.yaml", "type: tree}", "type: tree}, {name: virt-controller, tree: other, program: operator}")
	answers(t, "diff HEAD --prove late-pod.yaml", exitOK, "late-pod")
}

func schemalessCRD(group, kind, scope string) string {
	plural := strings.ToLower(kind) + "s"
	return `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: ` + plural + "." + group + `}, spec: {group: ` + group +
		`, scope: ` + scope + `, names: {kind: ` + kind + `, plural: ` + plural + `},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`
}

func TestRealNeighbourReplacesItsModel(t *testing.T) {
	r := besideCheckouts(t, "kubevirt")
	const beside = " --real kube-ovn=../kube-ovn"
	const late = `set-up: not true within 10s of event "target-pod-created" at 31s`
	answers(t, "run scenarios/ovn/target-pod-not-created.yaml --repeat 2"+beside, exitFailed, "kube-ovn-controller is the checkout ../kube-ovn", late,
		"scenarios/ovn/target-pod-not-created.yaml:")
	answers(t, "run target-pod-not-created"+beside, exitFailed, "operator is the checkout ../kube-ovn", late)
	answers(t, "run scenarios/ovn/target-pod-not-created.yaml --variant both"+beside, exitBadInput, "a real neighbour that replaces a model has only none")

	r.write("vm-runs.yaml", vmRunsWith(ofModel))
	answers(t, "run vm-runs.yaml --real kubevirt=. --repeat 2"+beside, exitOK, "ports is the checkout ../kube-ovn, virt-controller is the checkout .")
	r.write("vm-runs.yaml", strings.Replace(vmRunsWith(ofOwnTree), "fakes: [virt-controller]", "objects: [{apiVersion: kubevirt.io/v1, kind: KubeVirt, metadata: {namespace: kubevirt, name: kubevirt}}]", 1))
	answers(t, "run vm-runs.yaml"+beside, exitOK, "kube-ovn-controller is the checkout ../kube-ovn")
}

// The base runs its own revision of a neighbour that is the repository itself.
func TestProofOfAFixInARealNeighbour(t *testing.T) {
	r := besideCheckouts(t, "kubevirt")
	r.write("vm-runs.yaml", strings.NewReplacer("Always", "Halted", `== "Running"`, `== "Stopped"`).Replace(vmRunsWith(ofModel)))
	r.commitAll()
	r.replace("pkg/virt-controller/watch/application.go", "reportsStops = false", "reportsStops = true")
	answers(t, "diff HEAD --prove vm-runs.yaml --real kubevirt=. --real kube-ovn=../kube-ovn", exitOK, "vm-runs: red on the base, green here")
}

func TestRealNeighbourThatDoesNotStart(t *testing.T) {
	r := besideCheckouts(t, "elsewhere")
	r.write("vm-runs.yaml", vmRunsWith(""))
	r.replace("../kubevirt/cmd/virt-controller/virt-controller.go", "func main() {", "func main() {\n\tlog.Fatal(\"a new flag is required\")")
	answers(t, "run vm-runs.yaml --real kubevirt=../kubevirt", exitBadInput, "expected a version of KubeVirt that starts", "a new flag is required")

	r.replace("../kubevirt/cmd/virt-controller/virt-controller.go", `log.Fatal("a new flag is required")`, "for {\n\t}")
	answers(t, "run vm-runs.yaml --real kubevirt=../kubevirt", exitBadInput, "found a start without a verdict")
}

func TestFolderThatIsNoCheckoutOfTheNeighbour(t *testing.T) {
	r := besideCheckouts(t, "elsewhere")
	r.write("vm-runs.yaml", vmRunsWith(""))
	for value, want := range map[string]string{
		"kubevirt=.":                      "--real kubevirt=.: expected a checkout of KubeVirt, found a folder without cmd/virt-controller/virt-controller.go",
		"kubevirt=../kube-ovn":            "expected a checkout of KubeVirt, found one of Kube-OVN",
		"kubevirt=../kubevirt/pkg":        "found a folder within one: name its root, ../kubevirt",
		"kubevirt=../gone":                "expected a checkout of KubeVirt, found",
		"kubevirt=":                       "found no folder after the equals sign",
		"kubevirt":                        "write --real kubevirt=DIR",
		"kubevrit=../kubevirt":            `(did you mean "kubevirt"?)`,
		"deckhouse=../kubevirt":           "expected a checkout of Deckhouse Virtualization, found one of KubeVirt",
		"kubevirt=../kubevirt,kubevirt=.": "expected one checkout for kubevirt",
	} {
		answers(t, "run vm-runs.yaml --real "+value, exitBadInput, want)
	}
	r.write("vmreplay.yaml", "{apiVersion: vmreplay/v1alpha1, kind: Project, real: {kubevirt: ../kube-ovn}}")
	answers(t, "run vm-runs.yaml", exitBadInput, "the real neighbour kubevirt of the project file: expected a checkout of KubeVirt")

	if err := os.RemoveAll("../kubevirt/pkg/virt-operator"); err != nil {
		t.Fatal(err)
	}
	answers(t, "run vm-runs.yaml --real kubevirt=../kubevirt", exitBadInput, "--real kubevirt=../kubevirt: ", "expected")
}
