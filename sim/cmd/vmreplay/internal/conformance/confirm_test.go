//go:build conformance

package conformance

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/confirm"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// withOrdinaryModFile returns a plan whose simulated runs are those of p, and whose ordinary program is built with
// another go.mod. Each of the two builds can then use the client-go that other tests have compiled for its runtime.
func withOrdinaryModFile(t *testing.T, p *scenariofiles.Plan, trees scenariofiles.Trees, modFile string) *scenariofiles.Plan {
	t.Helper()
	trees.ModFile = modFile
	subject, err := trees.OpenAlone(trees.Dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { subject.Close() })
	return &scenariofiles.Plan{Cases: p.Cases, Subject: subject}
}

// TestConfirm is a quick sample of hack/bats/confirm.bats: each scenario is confirmed with its mistake, and not without.
func TestConfirm(t *testing.T) {
	t.Parallel()
	assets, err := realtime.FindBinaries()
	if err != nil {
		t.Fatal(err)
	}
	modFile := ownRequirements(t, "example.com/webapp")
	for _, c := range []struct {
		scenario, tree string
		want           confirm.RealVerdict
		evidence       string
	}{
		{"node-error-dropped", "node-error-dropped", confirm.Confirmed, "the proxy applied the fault at operator: patch Node node-b #1"},
		{"node-error-dropped", "correct", confirm.NotConfirmed, "node-is-tainted passes"},
		{"missing-verb", "missing-verb", confirm.Confirmed, "lacks the RBAC permission to deletecollection configmaps"},
	} {
		t.Run(c.scenario+"/"+c.tree, func(t *testing.T) {
			s := scenariofiles.Selection{DefaultVariant: true}
			s.Trees.File, s.Trees.Dir = "../../../../../fixtures/examples/webapp/test/trees.yaml", c.tree
			p, err := s.Plan([]string{"../../../../../fixtures/examples/webapp/scenarios/" + c.scenario + ".yaml"})
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			o := &confirm.Options{T: t, Assets: assets, Quiet: 8 * time.Second, Limit: 10 * time.Minute, Notify: func(n render.Notice) { t.Log(n.Text) }}
			got, err := confirm.Finding(t.Context(), o, withOrdinaryModFile(t, p, s.Trees, modFile))
			if err != nil {
				t.Fatal(err)
			}
			if got.Verdict != c.want || !strings.Contains(strings.Join(got.Evidence, "\n"), c.evidence) {
				t.Errorf("want %q with %q, found %q with %q", c.want, c.evidence, got.Verdict, got.Evidence)
			}
		})
	}
}
