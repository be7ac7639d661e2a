//go:build !windows

package replaytest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Env connects a controller to the simulated cluster. Put its Transport into the controller's
// rest.Config. Use its LogHandler to see the controller's logs in the timeline.
type Env = lockstep.Env

// Run runs each scenario in dir as a subtest: first as written, then under the given number of
// other schedules, which reorder events and inject faults. With -short it runs the scenarios only
// as written.
//
// start plays the role of main: it creates the controllers and runs them until ctx is done. It is
// called for every controller with "type: tree" in the scenarios; env.Process identifies which one.
//
// Run reports a finding with its cause and saves it in dir as a new scenario. Later test runs
// include that scenario: it fails until the bug is fixed, and then serves as a regression test.
func Run(t *testing.T, dir string, schedules int, start func(ctx context.Context, env *Env) error) {
	t.Helper()
	for _, file := range scenarios(t, dir) {
		t.Run(nameOf(file), func(t *testing.T) {
			t.Helper()
			if self.IsChild() {
				lockstep.Serve(t, map[string]lockstep.Program{program: start})
				return
			}
			output, err := runScenario(t.Context(), arguments(t.Name(), "", file, schedules))
			if err != nil {
				t.Fatal(err)
			}
			t.Log(output)
		})
	}
}

func scenarios(t testing.TB, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("expected scenarios, *.yaml, in the folder %s, found none (%v): create some with `vmreplay init` or `vmreplay new scenario`", dir, err)
	}
	return files
}

func nameOf(file string) string { return strings.TrimSuffix(filepath.Base(file), ".yaml") }

// program is the name under which vmreplay starts the function that is passed to Run.
const program = "test"

// runScenario runs vmreplay with args and returns its messages. vmreplay starts this test binary
// again for each controller process, so a controller that panics, hangs or leaks goroutines ends
// only that process.
func runScenario(ctx context.Context, args []string) (string, error) {
	dir, err := os.MkdirTemp("", "replaytest")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	binary, err := findBinary(ctx, dir, os.Stderr)
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, binary, args...)
	var inputs, messages strings.Builder
	cmd.Stdout, cmd.Stderr = &inputs, &messages
	stdin, err := cmd.StdinPipe() // vmreplay exits when this pipe closes, even if the test is killed
	if err != nil {
		return "", err
	}
	defer stdin.Close()
	err = cmd.Run()
	// vmreplay lists its input files on stdout. Visiting them makes go test discard its cached
	// result when one of them changes.
	for path := range strings.Lines(inputs.String()) {
		_ = filepath.WalkDir(strings.TrimSpace(path), func(string, os.DirEntry, error) error { return nil })
	}
	text := "\n" + strings.TrimSpace(messages.String())
	var exitErr *exec.ExitError // on a nonzero exit, vmreplay has already printed the reason
	switch {
	case err == nil:
		return text, nil
	case errors.As(err, &exitErr) && len(text) > 1:
		return "", errors.New(text)
	}
	return "", fmt.Errorf("%s %w", text, err)
}
