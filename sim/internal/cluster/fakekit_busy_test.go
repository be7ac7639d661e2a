package cluster_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// busy is an API server on which another client writes right after a read. The field "times" is the
// number of reads for which that happens.
type busy struct {
	*apiserver.Server
	stage *clustertest.Stage
	times int
}

func (b *busy) Get(ref engine.Ref) (*apiserver.Object, error) {
	o, err := b.Server.Get(ref)
	if b.times > 0 {
		b.times--
		b.stage.Patch("ConfigMap", "default/one", "", "metadata: {labels: {writer: other-"+string(rune('a'+b.times))+"}}")
	}
	return o, err
}

// TestPatchLiveOnABusyServer checks that PatchLive retries if another client writes between its
// read and its write.
func TestPatchLiveOnABusyServer(t *testing.T) {
	s := clustertest.New(t, nil)
	s.Load(configMapOne)
	api := &busy{Server: s.API, stage: s, times: 2}
	p := fakekit.New(fakekit.Host{Gate: s.Engine, API: api}, "part")
	var failed error
	p.Run([]fakekit.Write{p.PatchLive(configMap, "uid-1", "", func(content map[string]any) bool {
		fakekit.Set(content, "live", "data", "a")
		return true
	})}, func(err error) { failed = err })
	s.Engine.Advance(time.Second)
	content := s.Object("ConfigMap", "default/one")
	if failed != nil || fakekit.String(content, "data", "a") != "live" || fakekit.String(content, "metadata", "labels", "writer") != "other-a" {
		t.Errorf("want both writes in the object, found %v and %v", failed, content)
	}
}
