package packs_test

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// playerOf returns a faults.Player for a built-in scenario.
func playerOf(t *testing.T, path, variant string) *faults.Player {
	t.Helper()
	loaded, err := packs.Simulator().Load(path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := faults.Open(nil, faults.Setting{Scenario: loaded[0], Variant: variant, Seed: 1}, simulate.Programs(t))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func searched(t *testing.T, path, variant string, o faults.Options) *finding.Report {
	t.Helper()
	p := playerOf(t, path, variant)
	r, err := faults.NewSearch(p, p.Runner(), o).Do(context.Background())
	if err != nil || len(r.NoVerdict) > 0 {
		t.Fatalf("error %v; runs without a verdict: %v", err, r.NoVerdict)
	}
	return r
}

// TestOneFailedRequestIsOneCause checks that a search reports a failed request from which the
// controller never recovers as one root cause, however the request fails and whatever is logged.
func TestOneFailedRequestIsOneCause(t *testing.T) {
	p := playerOf(t, "scenarios/deckhouse/node-selector-edited-after.yaml", "placement")
	causes := map[string]cause.Cause{}
	for _, effect := range []engine.Effect{fault.Status(500), fault.Status(409), fault.Reset(true)} {
		o := p.PlayOne(fault.Schedule{{Point: "virtualization-controller: delete Pod default/virt-launcher-vm-9xrkr #1", Effect: effect}})
		if !o.Red {
			t.Errorf("%v: want the pod to stay", effect)
		}
		causes[o.Cause.ID()] = o.Cause
	}
	if len(causes) != 1 {
		t.Errorf("want one cause, found %v", causes)
	}
}

// TestFailingBaselineRun checks that no harmless fault is blamed when the run without faults
// already fails. A hot loop is a separate finding, described by what it repeats and not by
// everything that the run lacks afterwards.
func TestFailingBaselineRun(t *testing.T) {
	r := searched(t, "scenarios/deckhouse/node-selector-edited-while.yaml", "placement", faults.Options{Budget: 30, Depth: 1})
	var written, loops int
	for _, f := range r.Findings {
		switch why := strings.Join(f.Why, "\n"); {
		case len(f.Schedule) == 0:
			written++
		case f.Cause.Check == "hot-loop" && strings.Contains(why, "its cache had a stale version of") && !strings.Contains(why, "skips a write"):
			loops++
		default:
			t.Errorf("want no such finding: %s\n%s", f.Title(), why)
		}
	}
	if written != 1 || loops == 0 {
		t.Errorf("want a failing reference run and a hot loop, found %d and %d", written, loops)
	}
}

// TestReportedLineIsReached checks that the source line reported for a finding is one that the
// failing run executes.
func TestReportedLineIsReached(t *testing.T) {
	r := searched(t, "scenarios/ovn/live-migration.yaml", "none", faults.Options{Budget: 8, First: true})
	if at := r.Findings[0].Code[0].At[0]; !strings.HasSuffix(at, "(*Controller).drop") {
		t.Errorf("want where the key is dropped, found %s", at)
	}
}

// TestRacesOfMigrations checks that a search finds the two races in Kube-OVN's released handler,
// and that each patch ends one. The budget ends before the stalls of minutes.
func TestRacesOfMigrations(t *testing.T) {
	const noPod, noNode = "no pod with label", "has no spec.nodeName"
	tests := []struct {
		variant string
		whys    []string // expected findings, in any order
	}{
		{"none", []string{"dropped " + noPod, "dropped " + noNode}},
		{"scheduling-retry", []string{"dropped " + noPod}},
		{"target-pod-retry", []string{"dropped " + noNode}},
		{"both", nil},
		{"wake", nil},
	}
	for _, test := range tests {
		t.Run(test.variant, func(t *testing.T) {
			if !night.Enabled() && strings.HasSuffix(test.variant, "-retry") {
				t.Skip("nightly: the variant none has the same two races, and both has the two fixes")
			}
			r := searched(t, "scenarios/ovn/live-migration.yaml", test.variant, faults.Options{Budget: 45, Depth: 1})
			for _, why := range test.whys {
				state, text, _ := strings.Cut(why, " ")
				i := slices.IndexFunc(r.Findings, func(f finding.Finding) bool {
					return string(f.Cause.State) == state && strings.Contains(f.Cause.Why, text)
				})
				if i < 0 {
					t.Errorf("no finding is %q", why)
				} else if f := r.Findings[i]; len(f.Schedule) > 2 || f.Cause.Check != "is-set-up" || f.Cause.Key != "default/migration" {
					t.Errorf("%q was found as %s", why, f.Title())
				}
			}
			if len(r.Findings) != len(test.whys) {
				t.Errorf("%d findings, want %d", len(r.Findings), len(test.whys))
			}
		})
	}
}

// After the longest stall, the patched handler leaves the port as it is for another eleven minutes. Baselines hold that
// finding under this ID.
func TestAStallOutlastsTheRetriesOfMigrations(t *testing.T) {
	r := searched(t, "scenarios/ovn/live-migration.yaml", "scheduling-retry", faults.Options{Budget: 80})
	i := slices.IndexFunc(r.Findings, func(f finding.Finding) bool { return f.ID == "f919acd4" })
	if i < 0 || !slices.ContainsFunc(r.Findings[i].Schedule, fault.IsStall) {
		t.Errorf("expected the finding f919acd4 with a stall, found %+v", r.Findings)
	}
}

// TestRacesBeyondTheRetries covers the races that retries do not fix. An older pod of the VM is
// deleted while the next migration needs the options, or the phase leaves Scheduling before the
// retry.
func TestRacesBeyondTheRetries(t *testing.T) {
	tests := []struct{ scenario, check, why string }{
		{"two-migrations", "options-hold", "clean-migrate-options"},
		{"network-without-readiness-gate", "is-set-up", "only Scheduling, Succeeded and Failed change ports"},
	}
	for _, test := range tests {
		t.Run(test.scenario, func(t *testing.T) {
			r := searched(t, "scenarios/ovn/"+test.scenario+".yaml", "both", faults.Options{Budget: 10, Depth: 1, First: true})
			if len(r.Findings) != 1 || len(r.Findings[0].Schedule) > 2 {
				t.Fatalf("%d findings", len(r.Findings))
			}
			if c := r.Findings[0].Cause; c.Check != test.check || !strings.Contains(c.Why, test.why) {
				t.Errorf("found %s", c)
			}
		})
	}
}

// TestSearchesOfReplicasRepeat checks that a search is deterministic despite the randomness in
// leader election.
func TestSearchesOfReplicasRepeat(t *testing.T) {
	text := func() string {
		report, err := json.Marshal(searched(t, "scenarios/ovn/leader-election.yaml", "wake", faults.Options{Budget: 12, Depth: 1}))
		if err != nil {
			t.Fatal(err)
		}
		return string(report)
	}
	if diff := cmp.Diff(text(), text()); diff != "" {
		t.Errorf("a second search gives a different report (-first +second):\n%s", diff)
	}
}

// TestRacesOfPlacement checks that a search finds the races in Deckhouse's VM controller from one
// simple scenario. In it, a node selector that matches no node is corrected after all components
// have seen that the VM is unschedulable.
func TestRacesOfPlacement(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: two searches of 1,000 schedules")
	}
	const (
		path      = "scenarios/deckhouse/node-selector-edited-after.yaml"
		starting  = "which is Starting: none of them takes a restart"
		behind    = "which is ErrorUnschedulable: "
		caches    = "nothing to delete: the caches do not agree on a pod"
		refused   = "leaves out: delete Pod default/virt-launcher-vm-*, after a failure: delete Pod" // one finding, however the request fails
		conflicts = "waits: a newer object was met"
		halfDone  = "leaves out: delete Pod default/virt-launcher-vm-*, after a failure: update VirtualMachine"
	)
	tests := []struct {
		variant string
		whys    []string
	}{
		{"placement", []string{behind, caches, refused, halfDone}},
		{"placement-ee", []string{starting, behind, caches, refused, halfDone}},
	}
	worker := commandWorker(t)
	for _, test := range tests {
		t.Run(test.variant, func(t *testing.T) {
			p := playerOf(t, path, test.variant)
			pool, err := faults.NewPool(2, faults.Assignment{Path: path, Variant: test.variant, Seed: 1}, worker)
			if err != nil {
				t.Fatal(err)
			}
			defer pool.Close()
			r, err := faults.NewSearch(p, pool.Runner(), faults.Options{Budget: 1000}).Do(context.Background())
			if err != nil || len(r.NoVerdict) > 0 {
				t.Fatalf("error %v; runs without a verdict: %v", err, r.NoVerdict)
			}
			for _, why := range test.whys {
				i := slices.IndexFunc(r.Findings, func(f finding.Finding) bool { return strings.Contains(f.Cause.String(), why) })
				if i < 0 {
					t.Errorf("no finding says %q", why)
				} else if f := r.Findings[i]; len(f.Schedule) > 2 || f.Cause.Check != "starts" || f.Cause.Key != "default/vm" {
					t.Errorf("%q was found as %s", why, f.Title())
				}
			}
			// The same update fails here, but in a different race that takes more faults: the key
			// is requeued and still makes no progress.
			if test.variant == "placement" && !slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return strings.Contains(f.Cause.String(), conflicts) }) {
				t.Errorf("no finding says %q", conflicts)
			}
		})
	}
}

// commandWorker returns a function that creates search workers from the vmreplay command. It builds
// the command unless make has. The build has no race detector, with which a whole search would take minutes.
func commandWorker(t *testing.T) func() (*exec.Cmd, error) {
	t.Helper()
	binary := os.Getenv("VMREPLAY_UNDER_TEST")
	if binary == "" {
		binary = filepath.Join(t.TempDir(), "vmreplay")
		if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", binary, "../../cmd/vmreplay").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return func() (*exec.Cmd, error) { return exec.Command(binary, "explore-worker"), nil }
}
