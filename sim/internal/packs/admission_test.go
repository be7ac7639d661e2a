package packs_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// refusalOf performs an action on the cluster of some fixtures, after a merge patch of the VMI. It returns the error of
// the action, or "".
func refusalOf(t *testing.T, fixtures, patch, action string) string {
	t.Helper()
	r := runProgram(t, compileScenario(t, fmt.Sprintf(`given: {fixtures: [%s]}
timeline:
  - {at: 1s, patch: {kind: VirtualMachineInstance, name: default/vm, merge: {%s}}}
  - {at: 2s, %s}
until: 3s
`, fixtures, patch, action)), doNothing)
	if i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.TimelineHappens && !c.OK }); i >= 0 {
		return strings.Join(strings.Fields(r.Checks[i].Message), " ")
	}
	return ""
}

func wantRefusal(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("want the refusal %q, got %q", want, got)
	}
}

// Patches of the VMI of the fixture ovn/vm-on-node-a.
const (
	unchangedVMI  = "metadata: {labels: {a: b}}"
	immovableVMI  = `status: {conditions: [{type: LiveMigratable, status: "False"}]}`
	conditionless = "status: {conditions: []}"
)

func TestEvictionFollowsTheStrategy(t *testing.T) {
	const (
		stock  = "ovn/vm-on-node-a, ovn/target-pod-on-node-b"
		source = "evict: default/virt-launcher-vm-source"
		target = "evict: default/virt-launcher-vm-target"
		runs   = "the machine default/vm runs in Pod default/virt-launcher-vm-source"
		also   = "also protects Pod default/virt-launcher-vm-target"
		// These events precede the eviction.
		deckhouse = "apply: {apiVersion: virtualization.deckhouse.io/v1alpha2, kind: VirtualMachine, metadata: {name: vm, namespace: default}, spec: " +
			"{virtualMachineClassName: generic, cpu: {cores: 1}, memory: {size: 1Gi}, blockDeviceRefs: [{kind: VirtualDisk, name: vm}]}}}\n  - {at: 2500ms, "
		ended = "patch: {kind: Pod, name: default/virt-launcher-vm-target, subresource: status, merge: {status: {phase: Failed}}}}\n  - {at: 2500ms, "
	)
	strategy := func(name string) string { return "spec: {evictionStrategy: " + name + "}, " }
	for _, test := range []struct{ name, patch, action, want string }{
		{"KubeVirt's default", unchangedVMI, source, ""},
		{"Deckhouse's default", unchangedVMI, deckhouse + source, runs},
		{"None overrides Deckhouse's default", strategy("None"), deckhouse + source, ""},
		{"LiveMigrate", strategy("LiveMigrate"), source, runs},
		{"LiveMigrate, immovable", strategy("LiveMigrate") + immovableVMI, source, runs},
		{"LiveMigrate, target", strategy("LiveMigrate"), target, also},
		{"LiveMigrate, ended pod", strategy("LiveMigrate"), ended + target, ""},
		{"External", strategy("External") + immovableVMI, source, runs},
		{"if possible", strategy("LiveMigrateIfPossible"), source, runs},
		{"if possible, immovable", strategy("LiveMigrateIfPossible") + immovableVMI, source, ""},
		{"if possible, no condition", strategy("LiveMigrateIfPossible") + conditionless, source, runs},
		{"if possible, not started", strategy("LiveMigrateIfPossible") + "status: {conditions: [], phase: Scheduled}", source, ""},
	} {
		t.Run(test.name, func(t *testing.T) { wantRefusal(t, refusalOf(t, stock, test.patch, test.action), test.want) })
	}
}

func TestMigrationNeedsAMovableVMI(t *testing.T) {
	for _, test := range []struct{ name, patch, vmi, want string }{
		{"movable", unchangedVMI, "vm", ""},
		{"no condition", conditionless, "vm", ""},
		{"missing", unchangedVMI, "other", `the VMI "other" does not exist`},
		{"ended", "status: {phase: Failed}", "vm", `the VMI "vm" has ended`},
		{"immovable", immovableVMI, "vm", `the VMI "vm" cannot migrate`},
	} {
		t.Run(test.name, func(t *testing.T) {
			create := "apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: m, namespace: default}, spec: {vmiName: " + test.vmi + "}}"
			wantRefusal(t, refusalOf(t, "ovn/vm-on-node-a", test.patch, create), test.want)
		})
	}
	t.Run("an existing migration stays editable", func(t *testing.T) {
		const edit = "patch: {kind: VirtualMachineInstanceMigration, name: default/migration, merge: {metadata: {labels: {a: b}}}}"
		wantRefusal(t, refusalOf(t, "ovn/vm-on-node-a, ovn/pending-migration", "status: {phase: Failed}", edit), "")
	})
}

func TestEvictionByAProgramMarksTheVMI(t *testing.T) {
	for name, test := range map[string]struct {
		patch  string
		dryRun []string
		want   string
	}{
		"LiveMigrate":         {patch: "spec: {evictionStrategy: LiveMigrate}", want: "node-a"},
		"a dry run":           {patch: "spec: {evictionStrategy: LiveMigrate}", dryRun: []string{metav1.DryRunAll}},
		"immovable":           {patch: "spec: {evictionStrategy: LiveMigrate}, " + immovableVMI},
		"External, immovable": {patch: "spec: {evictionStrategy: External}, " + immovableVMI, want: "node-a"},
	} {
		t.Run(name, func(t *testing.T) {
			s := compileScenario(t, fmt.Sprintf(`given: {fixtures: [ovn/vm-on-node-a]}
timeline: [{at: 0s, patch: {kind: VirtualMachineInstance, name: default/vm, merge: {%s}}}, {name: denied, at: 2s, mark: true}]
until: 4s
expect: [{name: mark, eventually: 'vmi("default/vm").status.?evacuationNodeName.orValue("") == "%s"', of: denied, within: 1s}]`, test.patch, test.want))
			r := runProgram(t, s, func(ctx context.Context, env *agent.Env) error {
				time.Sleep(time.Second)
				eviction := &policyv1.Eviction{Namespace: "default", Name: "virt-launcher-vm-source", DeleteOptions: &metav1.DeleteOptions{DryRun: test.dryRun}}
				if err := clientcorev1.NewForConfigOrDie(sim.RESTConfig(env)).Pods("default").EvictV1(ctx, eviction); !apierrors.IsTooManyRequests(err) {
					return fmt.Errorf("want a denial, got %w", err)
				}
				return waits(ctx, env)
			})
			if r.Red() {
				t.Error(summary(r))
			}
		})
	}
}
