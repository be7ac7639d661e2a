package simulator_test

import (
	"context"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The setting kube-apiserver.latency delays every request.
func TestSlowAPI(t *testing.T) {
	const text = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: slow}
given: {settings: {kube-apiserver.latency: 2s}}
controllers: [{name: asker, type: toy}]
until: 1m
expect: [{name: rests, settles: 1s}]
`
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"slow.yaml": text}), "slow.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var took time.Duration
	asks := func(ctx context.Context, env *agent.Env, _ string) error {
		begun := time.Now()
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://api.invalid/api/v1/pods", nil)
		if err != nil {
			return err
		}
		answer, err := env.Transport().RoundTrip(r)
		if err != nil {
			return err
		}
		took = time.Since(begun)
		<-ctx.Done()
		return answer.Body.Close()
	}
	r := sim.Run(t, scenarios[0], "none", sim.Options{Subjects: []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: asks}}})
	if r.Red() || took != 2*time.Second {
		t.Errorf("want an answer after 2s, got it after %v: %+v", took, r.Checks)
	}
}
