package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// withFlag adds an argument to the operator's Deployment.
func (r *repository) withFlag(flag string) *repository {
	r.replace(managerFile, "args: [", "args: ["+flag+", ")
	return r
}

// replays runs the replay command of the first finding twice, and expects the same failing run.
func replays(t *testing.T, out string) {
	t.Helper()
	command := strings.TrimSpace(lineAfter(t, out, replayLabel))
	shell(t, command+" --repeat 2", 1)
}

func TestTryRestartsOnStaleState(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: the recorded run travels covers the diagnosis")
	}
	r := newSmallRepository(t, "travels").withFlag("-cached-lists")
	replays(t, r.try("--budget 4 --keep "+t.TempDir(), 1, "1. ConfigMap example-0", "crashes just after", "1 new finding"))
}

func TestTryFindsALeaderThatDoesNotStop(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: the recorded run usurps covers the diagnosis")
	}
	r := newSmallRepository(t, "usurps").withFlag("-leader-elect")
	replays(t, r.try("--budget 8 --verbose --keep "+t.TempDir(), 1,
		"two replicas compete for the Lease widgets/widgets", "1. A replica writes although it is not the leader", "(*operator).remove", "1 new finding"))
}

// A correct operator has writes in flight when it loses the Lease, and exits. Neither is a finding.
func TestTryAcceptsFailoverAndStaleLists(t *testing.T) {
	t.Run("small", func(t *testing.T) {
		acceptsFailover(t, newSmallRepository(t, "").withFlag("-hooks=false"), "--scenario widget-recreated")
	})
	t.Run("whole", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: searches every scenario for a false finding")
		}
		acceptsFailover(t, newRepository(t, ""), "")
	})
}

func acceptsFailover(t *testing.T, r *repository, flags string) {
	t.Helper()
	r.withFlag("-leader-elect").withFlag("-cached-lists")
	keep := t.TempDir()
	r.try(flags+" --budget 10 --keep "+keep, 0, "searched   widget-recreated-replicated: 10 schedules, 0 failed", "nothing was found")

	const name = "scenarios/widget-recreated-replicated.yaml"
	generated := readFile(t, filepath.Join(keep, name))
	args := []string{filepath.Join(keep, name), "--trees", filepath.Join(keep, "trees.yaml")}

	// Only the strict check objects to those writes.
	write(t, keep, map[string]string{name: strings.Replace(generated, "\nexpect:\n", "\nexpect:\n  - {name: one-leads, leaderOnly: widgets/widgets}\n", 1) + `schedule:
  - {point: "operator: update Widget default/example #1", steal: true}
`})
	expect(t, append([]string{"run", "--repeat", "2"}, args...), 1, "red by one-leads\n", "but operator-2 holds the lease widgets/widgets")

	// Three exits in a row are no crash loop if each follows a lost Lease.
	write(t, keep, map[string]string{name: strings.Replace(generated, "  replicas: 2", "  replicas: 1", 1) + `schedule:
  - {point: "operator: update Lease widgets/widgets #20", pause: 12s}
  - {point: "operator: update Lease widgets/widgets #24", pause: 12s}
  - {point: "operator: update Lease widgets/widgets #28", pause: 12s}
`})
	expect(t, append([]string{"show", "--points"}, args...), 0, "operator: start #4")
}
