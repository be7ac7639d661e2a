package packs_test

import (
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
)

func casesOf(t *testing.T, scenario, variant string) []scenariofiles.PlannedRun {
	t.Helper()
	selection := scenariofiles.Selection{Variant: variant}
	p, err := selection.Plan([]string{"scenarios/" + scenario + ".yaml"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p.Cases
}

// Each scenario runs twice: under all variants in parallel, and under the failing one alone, as show runs it.
func TestPartingsOfBuiltInScenarios(t *testing.T) {
	for _, c := range []struct{ scenario, variant, want string }{
		{"deckhouse/node-selector-edited-after", "none", `the change of VirtualMachine default/vm by the event "edited" at 61s woke ` +
			"virtualization-controller, which did not delete Pod default/virt-launcher-vm-9xrkr. The variant node-selector does so at 61.004s, and passes."},
		{"deckhouse/node-matches-the-old-rule", "node-selector", `the change of VirtualMachine default/vm by the event "edited" woke ` +
			"virtualization-controller, which deleted Pod default/virt-launcher-vm-9xrkr at 61.004s. The variant none does not, and passes."},
		{"ovn/target-pod-not-created", "none", `the change of VirtualMachineInstanceMigration default/migration by the event "scheduling" at 1s woke ` +
			"kube-ovn-controller, which did not requeue default/migration and did not set options.activation-strategy of LogicalSwitchPort vm.default to rarp. " +
			"The variant target-pod-retry does so in a retry at 11.262s, and passes."},
		{"ovn/second-target-pod", "none", `the change of Pod default/virt-launcher-vm-target by the event "first-bound" at 10s enqueued nothing, and ` +
			"kube-ovn-controller did not set options.activation-strategy of LogicalSwitchPort vm.default to rarp. The variant wake does so at 10.005s, and passes."},
		{"ovn/retries-a-deleted-migration", "none", ""}, // no write differs
	} {
		t.Run(c.scenario, func(t *testing.T) {
			runner := &replay.PlanRunner{T: t, Seed: 1, Jobs: 2}
			var among report.Result
			for _, run := range runner.Run(casesOf(t, c.scenario, scenariofiles.All)) {
				if run.Green() && run.Parting != nil {
					t.Errorf("want no parting for the passing variant %s, found %q", run.Variant, run.PartingText())
				}
				if run.Variant == c.variant {
					among = run.Result
				}
			}
			if among.Verdict != report.Fail || among.PartingText() != c.want {
				t.Errorf("want a failure with the parting\n%s\nfound the verdict %q and\n%s", c.want, among.Verdict, among.PartingText())
			}
			alone, err := runner.Show(io.Discard, &casesOf(t, c.scenario, c.variant)[0], timeline.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(among.Parting, alone.Parting); diff != "" {
				t.Errorf("parting (-among all variants +alone):\n%s", diff)
			}
		})
	}
}
