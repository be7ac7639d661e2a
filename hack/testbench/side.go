//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

// A side is one of the two programs that are compared.
type side struct {
	program string
	// folder holds the outputs, and the caches if the side has its own.
	folder string
	// temp receives temporary files, which an interrupted program does not delete.
	temp string
}

// A result is what one test command has used and reported.
type result struct {
	usage
	report
	exitCode int
}

// exitBadInput is the exit code of both programs for a wrong flag.
const exitBadInput = 2

func (s side) caches() string  { return filepath.Join(s.folder, "cache") }
func (s side) goCache() string { return filepath.Join(s.caches(), "go-build") }

func (s side) createCaches() error {
	if err := os.Mkdir(s.caches(), 0o755); err != nil {
		return fmt.Errorf("expected to create empty caches: %w: pass a new folder to -keep", err)
	}
	return nil
}

func (s side) env() []string {
	env := append(proc.UntunedEnv(), "TMPDIR="+s.temp)
	if _, err := os.Stat(s.caches()); err == nil {
		env = append(env, "XDG_CACHE_HOME="+s.caches(), "GOCACHE="+s.goCache(), "GOCACHEPROG=")
	}
	return env
}

// test runs the test command in dir, with its output in LABEL.json and LABEL.log. A failing test is no error.
func (s side) test(ctx context.Context, dir, label string, args []string) (r result, _ error) {
	stdout, err := os.Create(filepath.Join(s.folder, label+".json"))
	if err != nil {
		return r, err
	}
	defer stdout.Close()
	stderr, err := os.Create(filepath.Join(s.folder, label+".log"))
	if err != nil {
		return r, err
	}
	defer stderr.Close()
	cmd := exec.CommandContext(ctx, s.program, append([]string{"test", "-json"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(s.env(), "PWD="+dir)
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	r.usage, err = measure(cmd)
	if ctx.Err() != nil {
		return r, context.Cause(ctx)
	}
	if err != nil {
		return r, err
	}
	r.exitCode = cmd.ProcessState.ExitCode()
	fmt.Fprintf(stderr, "testbench: %s: exit code %d; wall s, CPU s, MB: %s\n", cmd, r.exitCode, r.figures())
	events, err := os.ReadFile(stdout.Name())
	if err != nil {
		return r, err
	}
	r.report = parseReport(events)
	if r.buildFailed || len(r.seconds) == 0 || r.exitCode == exitBadInput {
		log, _ := os.ReadFile(stderr.Name()) // it only adds to the message
		return r, fmt.Errorf("expected %s to build and start the tests, found:\n%s%s", s.program, r.buildOutput, log)
	}
	return r, nil
}
