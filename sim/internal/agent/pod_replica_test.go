package agent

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
