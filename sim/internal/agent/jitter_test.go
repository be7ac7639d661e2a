package agent_test

import (
	"context"
	"fmt"
	"math/rand"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A controller's jitter is the same with a source of its own, whatever others draw from the global one.
func TestJitterOfKubeControllers(t *testing.T) {
	jitters := func(kubeControllers []string, disturb func()) (all []float64) {
		program := func(ctx context.Context, env *agent.Env) error {
			for watches := range 3 {
				for range watches { // as a reflector does
					get(ctx, env, fmt.Sprintf("/pods?timeoutSeconds=%d", int(300*rand.Float64())))
				}
				disturb()
				all = append(all, bubble.Jitter())
			}
			return nil
		}
		o := bubble.Options{T: t, Seed: 7, Programs: map[string]agent.Program{"p": program}, KubeControllers: kubeControllers}
		if report := new(coordinator.Ensemble).Run(func(time.Time) protocol.Engine { return minute() }, o); !report.Clean() || len(all) != 3 {
			t.Fatalf("want a clean run with three numbers, found %+v and %v", report, all)
		}
		return all
	}
	if diff := cmp.Diff(jitters(nil, func() {}), jitters([]string{"p"}, func() { rand.Float64() })); diff != "" {
		t.Errorf("jitter (-global source +own source):\n%s", diff)
	}
}
