package lockstep

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestReplicaHasElectionOnAndItsOwnName(t *testing.T) {
	pod := func() Pod {
		return Pod{
			Args:  []string{"--leader-elect=false", "--debug=false", "--id=pod", "--watch=pod"},
			Env:   map[string]string{"POD_NAME": "pod", "KIND": "pod", "ENABLE_LEADER_ELECTION": "false", "DISABLE_LEADER_ELECTION": "false"},
			Files: map[string]string{"/config": "leaderElect: false\n"},
		}
	}
	want := Pod{
		Args: []string{"--leader-elect=true", "--debug=false", "--id=pod-2", "--watch=pod"},
		Env: map[string]string{
			"POD_NAME": "pod-2", "KIND": "pod", "ENABLE_LEADER_ELECTION": "true", "DISABLE_LEADER_ELECTION": "false", "HOSTNAME": "pod-2", envHostname: "pod-2",
		},
		Files: map[string]string{"/config": "leaderElect: true\n"},
	}
	given := pod()
	if diff := cmp.Diff(want, given.asReplica("2")); diff != "" {
		t.Errorf("second replica (-want +got):\n%s", diff)
	}
	if name := given.asReplica("1").Env["POD_NAME"]; name != "pod" {
		t.Errorf("the first replica is named %q", name)
	}
	if diff := cmp.Diff(pod(), given.asReplica("")); diff != "" {
		t.Errorf("without leader election (-want +got):\n%s", diff)
	}
}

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
		"replica of a main":   {Role{Remote: &Remote{Seeded: true, Once: true}, Replica: 2}, true, []string{envReplica + "=2"}},
		"replicas in a child": {Role{Remote: &Remote{Seeded: true}, Replica: 2}, true, nil},
	} {
		if diff := cmp.Diff(test.want, launchOf(test.role, "", &Options{StreamedLists: test.streamed}).env()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
