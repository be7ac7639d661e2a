// Package child starts the go command and the user's command, and stops them when vmreplay is interrupted.
package child

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// windDown is how long an interrupted command gets to print its output and remove its files.
const windDown = 4 * time.Second

// Command returns a command with the streams and the variables of the starter. It ends when this process does.
func (s ProcessStarter) Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Env = s.Env
	cmd.Stdin = os.Stdin
	cmd.Stdout = mask.Unmasked(s.Stdout)
	cmd.Stderr = mask.Unmasked(s.Stderr)
	cmd.SysProcAttr = proctree.DiesWithParent()
	cmd.WaitDelay = windDown
	return cmd
}

// Wait runs a command and returns its exit code. If ctx ends first, it stops the command and returns the context's error.
func (s ProcessStarter) Wait(ctx context.Context, cmd *exec.Cmd) (int, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	var err error
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err = cmd.Wait()
	}()
	select {
	case <-ended:
		if failed, ok := errors.AsType[*exec.ExitError](err); ok {
			return max(failed.ExitCode(), 1), ctx.Err()
		}
		return 0, err
	case <-ctx.Done():
	}
	_ = cmd.Process.Signal(os.Interrupt) // fails if the command has ended
	select {
	case <-ended:
	case <-time.After(windDown):
		proctree.KillChildren()
		_ = cmd.Process.Kill()
		<-ended
	}
	return 0, ctx.Err()
}

// GoEnv returns a variable of the go command, for a caller that has seen that command work.
func GoEnv(ctx context.Context, name string) string {
	out, _ := exec.CommandContext(ctx, "go", "env", "-json", name).Output() // GOFLAGS may ask for JSON anyway
	var values map[string]string
	_ = json.Unmarshal(out, &values)
	return values[name]
}

// A ProcessStarter starts child processes.
type ProcessStarter struct {
	console.Streams
	Env []string
}
