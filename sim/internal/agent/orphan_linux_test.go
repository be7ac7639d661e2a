package agent_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

func init() {
	inChild["spins"] = func(ctx context.Context, _ *agent.Env) error {
		fmt.Println(os.Getpid())
		for ctx.Err() == nil {
			time.Sleep(0)
		}
		return nil
	}
}

// The test starts itself as the parent of a child in a busy loop, and kills that parent.
func TestBusyChildDiesWithItsParent(t *testing.T) {
	const envParent = "TEST_PARENT"
	if os.Getenv(envParent) != "" {
		r, _ := remote(t, "spins")
		r.Output = os.Stdout
		r.Run(func(time.Time) protocol.Engine { return minute() }, bubble.Options{Stuck: time.Minute})
		return
	}
	parent := exec.Command(os.Args[0], "-test.run=^TestBusyChildDiesWithItsParent$")
	parent.Env = append(os.Environ(), envParent+"=1", "TMPDIR="+t.TempDir())
	out, err := parent.StdoutPipe()
	if err == nil {
		err = parent.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var pid int
	_, err = fmt.Fscan(out, &pid)
	parent.Process.Kill()
	parent.Wait()
	if err != nil {
		t.Fatalf("reading the child's process ID: %v", err)
	}
	for range 3000 {
		if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); err != nil || strings.Contains(string(stat), ") Z ") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	syscall.Kill(pid, syscall.SIGKILL)
	t.Error("the child outlives its parent")
}
