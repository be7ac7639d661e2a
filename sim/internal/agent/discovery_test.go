package agent_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A mapper holds a lock during discovery, as the REST mappers of client libraries do.
type mapper struct {
	sync.Mutex
	env *agent.Env
}

func (m *mapper) RESTMapping(ctx context.Context, path string) (string, error) {
	m.Lock()
	defer m.Unlock()
	return get(ctx, m.env, path)
}

// discoversUnderLock makes several concurrent requests through one mapper.
func discoversUnderLock(ctx context.Context, env *agent.Env) error {
	m := mapper{env: env}
	var all sync.WaitGroup
	paths := []string{"/api", "/api/v1?timeout=32s", "/apis", "/apis/apps", "/apis/apps/v1", "/openapi/v3"}
	errs := make([]error, len(paths))
	for i, path := range paths {
		all.Go(func() {
			answer, err := m.RESTMapping(ctx, path)
			if errs[i] = err; answer != "there is "+path {
				errs[i] = errors.Join(err, fmt.Errorf("%s: %q", path, answer))
			}
		})
	}
	all.Wait()
	for _, path := range []string{"/apis", "/apis/apps/v1/deployments"} {
		if _, err := get(ctx, env, path); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}

// A discoveringScript is the test engine script, extended to answer discovery requests.
type discoveringScript struct{ *script }

func (discoveringScript) Discover(a *protocol.Arrival) protocol.Action {
	return protocol.Action{Kind: protocol.Respond, Status: 200, Body: []byte("there is " + a.Path)}
}

// A REST mapper's discovery is answered immediately, both locally and in a child process: without
// the patched runtime, its lock would stop virtual time. Other discovery requests are queued for
// the engine.
func TestDiscoveryDoesNotWait(t *testing.T) {
	r, _ := remote(t, "asks with locks")
	ways := map[string]func(func(time.Time) protocol.Engine) protocol.Report{
		"here": func(engine func(time.Time) protocol.Engine) protocol.Report {
			return bubble.Run(engine, bubble.Options{T: t, Programs: map[string]agent.Program{"p": discoversUnderLock}})
		},
		"in a child": func(engine func(time.Time) protocol.Engine) protocol.Report { return r.Run(engine, bubble.Options{}) },
	}
	want := []string{"0s p request 1 GET /apis", "0s p request 2 GET /apis/apps/v1/deployments", "0s p exit 0"}
	for name, play := range ways {
		t.Run(name, func(t *testing.T) {
			for range 20 {
				s := minute()
				if rep := play(func(time.Time) protocol.Engine { return discoveringScript{s} }); !rep.Clean() {
					t.Fatalf("the run did not end cleanly: %+v", rep)
				}
				if diff := cmp.Diff(want, s.log); diff != "" {
					t.Fatalf("the engine received (-want +got):\n%s", diff)
				}
			}
		})
	}
}
