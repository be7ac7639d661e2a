package servecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// runAgainstCluster runs the command with KUBECONFIG set. Its envtest suites use that cluster
// too, unless f.isolate gives each of them its own.
func runAgainstCluster(ctx context.Context, a *cli.App, kubeconfig string, f *serveFlags) error {
	env := append(a.Scratch.UserEnviron(), "KUBECONFIG="+kubeconfig)
	if f.isolate {
		return execIsolated(ctx, a, f, env)
	}
	return execCommand(ctx, a, f.command, append(env, "USE_EXISTING_CLUSTER=true"))
}

// execCommand runs a command and relays its exit code.
func execCommand(ctx context.Context, a *cli.App, command, env []string) error {
	c := exec.CommandContext(ctx, command[0], command[1:]...)
	c.Env = env
	c.Stdin = os.Stdin
	c.Stdout = mask.Unmasked(a.Out)
	c.Stderr = mask.Unmasked(a.Err)
	// On a terminal the command stays in the foreground process group, so that Ctrl-C reaches
	// its children. Otherwise it gets its own group, which is killed when the command exits.
	group := !term.IsTerminal(int(os.Stdin.Fd()))
	kill := func(s syscall.Signal) error {
		if group {
			return syscall.Kill(-c.Process.Pid, s)
		}
		return c.Process.Signal(s)
	}
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: group}
	c.Cancel = func() error { return kill(syscall.SIGTERM) }
	c.WaitDelay = 3 * time.Second
	err := c.Run()
	if group && c.Process != nil {
		_ = kill(syscall.SIGKILL) // the group is usually empty
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("%s was stopped because the time limit of --for expired", command[0])
	}
	failed, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return err
	}
	code := failed.ExitCode()
	if status, ok := failed.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		code = verdict.Signaled(int(status.Signal())).Int()
	}
	a.Relay(code)
	return nil
}
