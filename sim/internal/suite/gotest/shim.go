package gotest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// GoCommand is the hidden command that calls Go.
const GoCommand = "test-go"

// shimFolder holds the script "go" of a session. Build flags in GOFLAGS would do without it, but would also give the patched
// runtime, which has no secure randomness, to every program that a Makefile builds.
const shimFolder = "bin"

// wrap runs the user's command with the script first on its PATH.
func (p *process) wrap(ctx context.Context, command []string) (int, error) {
	realGo, err := exec.LookPath("go")
	if err != nil {
		return 0, fmt.Errorf("expected the go command on the PATH: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	dir := filepath.Join(p.session.dir, shimFolder)
	script := fmt.Sprintf("#!/bin/sh\ncase $1 in test | vet | run | tool | -C*) exec %s %s \"$@\" ;; esac\nexec %s \"$@\"\n", report.Quote(self), GoCommand, report.Quote(realGo))
	// go run puts the real go command first on the PATH of its program, which may be ginkgo.
	restore := fmt.Sprintf("#!/bin/sh\nPATH=%s:$PATH\nexec \"$@\"\n", report.Quote(dir))
	if err := cmp.Or(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700), os.WriteFile(p.session.withShim(), []byte(restore), 0o700)); err != nil {
		return 0, err
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return 0, fmt.Errorf("expected a command that runs tests after --, such as make test: %w", err)
	}
	stop, err := p.session.buildLog().follow(cmp.Or(p.BuildProgress, p.Stderr))
	if err != nil {
		return 0, err
	}
	defer stop()
	return p.wait(ctx, p.command(p.session.withShim(), command...))
}

// withShim returns the path of a script that runs its arguments with the shim first on the PATH.
func (s *session) withShim() string { return filepath.Join(s.dir, "with-shim") }

// leaveShim removes the shim from the PATH of this process, and returns env with that PATH.
func leaveShim(env []string) []string {
	session := os.Getenv(envSession)
	if session == "" {
		return env
	}
	folders := slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(dir string) bool { return dir == filepath.Join(session, shimFolder) })
	path := strings.Join(folders, string(filepath.ListSeparator))
	_ = os.Setenv("PATH", path) // fails only for a bad name
	return append(slices.Clip(env), "PATH="+path)
}

// isOtherGoCommand reports whether a command is one such as go env. An editor sends those through vmreplay test as well.
func isOtherGoCommand(command []string) bool { return len(command) > 0 && command[0] == "go" }

// Go stands in for the go command under the user's command, and returns the exit code.
func Go(ctx context.Context, args, env []string, streams Streams) (int, error) {
	s, ctx, err := join(ctx)
	if err != nil {
		return 0, err
	}
	p := &process{Streams: streams, session: s, env: leaveShim(env), isWrapped: true}
	if args, err = ChangeDirectory(args); err != nil || len(args) == 0 {
		return exitBadInput, err
	}
	verb := args[0]
	if args, err = ChangeDirectory(args[1:]); err != nil {
		return 0, err
	}
	switch verb {
	case "test":
		return p.goTest(ctx, args)
	case "vet":
		return p.goVet(ctx, args)
	case "run":
		args = append([]string{"-exec='" + s.withShim() + "'"}, args...)
	case "tool":
		if path, rest := p.findTool(ctx, args); path != "" {
			p.env = append(p.env, "GOROOT="+goEnv(ctx, "GOROOT")) // as go tool does
			return p.wait(ctx, p.command(s.withShim(), append([]string{path}, rest...)...))
		}
	}
	return p.wait(ctx, p.command("go", append([]string{verb}, args...)...))
}

// findTool builds the program of a go tool command, which changes the PATH as go run does. It returns the program and its
// arguments, or "" to leave the command to go tool.
func (p *process) findTool(ctx context.Context, args []string) (path string, rest []string) {
	name := 0
	for ; name < len(args) && strings.HasPrefix(args[name], "-"); name++ {
		if slices.Contains(valueFlags, strings.TrimLeft(args[name], "-")) {
			name++
		}
	}
	if name >= len(args) || slices.Contains(args[:name], "-n") {
		return "", nil
	}
	for range 2 { // the first build of a tool prints a temporary path
		var out bytes.Buffer
		cmd := p.command("go", append([]string{"tool", "-n"}, args[:name+1]...)...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, &out, nil
		if code, err := p.wait(ctx, cmd); code != 0 || err != nil {
			break
		}
		if path, err := exec.LookPath(strings.TrimSpace(out.String())); err == nil {
			return path, args[name+1:]
		}
	}
	return "", nil
}
