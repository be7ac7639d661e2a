package coordinator

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// A child gets vmreplay's own runtime settings unless the user sets others.
func TestChildEnv(t *testing.T) {
	const debug, lists = "randseednop=0,asynctimerchan=0", "KUBE_FEATURE_WatchListClient=false"
	tests := []struct {
		name      string
		env, want []string
	}{
		{"nothing set", []string{"A=1"}, []string{"A=1", "GOGC=400", "GOMAXPROCS=1", lists, "GODEBUG=" + debug, "VMREPLAY_CHILD=1"}},
		{"set", []string{"GOGC=50", "GOMAXPROCS=3"}, []string{"GOGC=50", "GOMAXPROCS=3", lists, "GODEBUG=" + debug, "VMREPLAY_CHILD=1"}},
		{"empty", []string{"GOGC=", "GODEBUG="}, []string{"GOGC=", "GODEBUG=", "GOGC=400", "GOMAXPROCS=1", lists, "GODEBUG=" + debug, "VMREPLAY_CHILD=1"}},
		{"debug", []string{"GODEBUG=a=1"}, []string{"GODEBUG=a=1", "GOGC=400", "GOMAXPROCS=1", lists, "GODEBUG=a=1," + debug, "VMREPLAY_CHILD=1"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, childEnv(test.env, launch{})); diff != "" {
				t.Errorf("the environment differs (-want +got):\n%s", diff)
			}
		})
	}
}

// Programs that a child started are killed with it, which closes their end of the pipe.
func TestGrandchildrenAreKilled(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	if _, err := startChild(exec.Command("sh", "-c", `exec >"$0" 2>&1; echo started; sleep 60 3>&- 4>&- &`, path), false, launch{}, nil); err == nil {
		t.Fatal("want an error, as a shell serves no runs")
	}
	if err := pipe.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if said, err := io.ReadAll(pipe); string(said) != "started\n" || err != nil {
		t.Errorf("want the program to end, found %q, %v", said, err)
	}
}
