package gotest

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// Streams are where a process and its children write.
type Streams struct {
	Stdout, Stderr io.Writer
	// BuildProgress, if set, receives the messages of the builder in place of Stderr.
	BuildProgress io.Writer
}

// A process starts commands for a session.
type process struct {
	Streams
	session *session
	env     []string
	// isWrapped reports that the user's command has started this process, and may ignore its exit code.
	isWrapped bool
	// ownFlags is Options.OwnFlags. It is nil under a command of the user.
	ownFlags []string
}

// windDown is how long an interrupted command gets to print its output and remove its files.
const windDown = 4 * time.Second

func (p *process) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = p.env, os.Stdin, p.Stdout, p.Stderr
	cmd.SysProcAttr, cmd.WaitDelay = proctree.DiesWithParent(), windDown
	return cmd
}

// wait runs a command and returns its exit code. If ctx ends first, it stops the command and returns the context's error.
func (p *process) wait(ctx context.Context, cmd *exec.Cmd) (int, error) {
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

// goEnv returns a variable of the go command, for a caller that has seen that command work.
func goEnv(ctx context.Context, name string) string {
	out, _ := exec.CommandContext(ctx, "go", "env", "-json", name).Output() // GOFLAGS may ask for JSON anyway
	var values map[string]string
	_ = json.Unmarshal(out, &values)
	return values[name]
}
