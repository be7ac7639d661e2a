package coordinator

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

func TestLaunchEnv(t *testing.T) {
	const off = "KUBE_FEATURE_WatchListClient=false"
	for name, test := range map[string]struct {
		role     Role
		streamed bool
		want     []string
	}{
		"default":             {Role{Remote: &Remote{Seeded: true}}, false, []string{off}},
		"streamed":            {Role{Remote: &Remote{Seeded: true}}, true, nil},
		"unpatched runtime":   {Role{Remote: &Remote{}}, true, []string{off}},
		"replica of a main":   {Role{Remote: &Remote{Seeded: true, Once: true}, Replica: 2}, true, []string{self.EnvReplica + "=2"}},
		"replicas in a child": {Role{Remote: &Remote{Seeded: true}, Replica: 2}, true, nil},
	} {
		if diff := cmp.Diff(test.want, launchOf(test.role, "", &bubble.Options{StreamedLists: test.streamed}).env()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
