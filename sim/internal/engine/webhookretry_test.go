package engine_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// slowWebhookServer has a webhook that responds only after three retries.
type slowWebhookServer struct {
	server
	asked int
}

func (s *slowWebhookServer) Serve(r *engine.Request) *engine.Response {
	if r.Path == "/Pod/a" && s.asked < 3 {
		s.asked++
		panic(engine.ErrUnanswered)
	}
	return s.server.Serve(r)
}

// A request has no effect until its webhook responds, and other requests proceed meanwhile.
func TestUnanswered(t *testing.T) {
	s := &slowWebhookServer{}
	e := engine.New(engine.Config{Server: s, End: time.Second})
	log := drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "p", "/Pod/a")}, 5 * time.Millisecond: {request(2, "p", "/Pod/b")}}, time.Second)
	want := []string{"6ms p: get Pod b #1: 200", "71ms p: get Pod a #1: 200"}
	if diff := cmp.Diff(want, steps(e)); diff != "" {
		t.Errorf("steps (-want +got):\n%s\n%v", diff, log)
	}
}
