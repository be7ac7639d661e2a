package realrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/view"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// ErrNoNamespaces means that this machine cannot isolate a suite.
var ErrNoNamespaces = errors.New("the suite needs a network and process IDs of its own, for which this machine must offer Linux user namespaces")

// A RealCase is one real run.
type RealCase struct {
	Suite *suite.BuiltSuite
	// Assets is the folder with kube-apiserver and etcd.
	Assets string
	// Seed is only that of Ginkgo.
	Seed uint64
	// Tests names the only tests that run, and the result is about the last one. Kinds maps resources such as
	// "deployments.apps" to their kinds in the points of Faults.
	Tests  []string
	Faults []wire.Fault
	Kinds  map[string]string
	// Probe, if set, ends the run with a probe. The last test then counts as passed when the probe is over.
	Probe *wire.PlannedProbe
	// Namesakes counts the tests that run under the last name, as the entries of a table may. Any of them can fail.
	Namesakes int
}

// cleanUpTime is how long the binary may go on after the verdict, to remove what its tests have created.
const cleanUpTime = 10 * time.Second

// Run runs the binary of a suite on real envtest, in real time, with the faults of a schedule. Package testbinary/inject
// imposes them inside that binary. If the context ends before the verdict, the error is its cause.
//
// The binary has a network, process IDs and files of its own. It therefore reaches no cluster of the user's, and the kernel
// kills its servers when it or vmreplay ends.
func Run(ctx context.Context, c RealCase) (*RealResult, error) {
	dir, err := os.MkdirTemp("", "real")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	running, kill := context.WithCancel(ctx)
	defer kill()
	cmd, err := c.command(running, dir)
	if err != nil {
		return nil, err
	}
	release, err := view.IsolateCommand(cmd, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoNamespaces, err)
	}
	defer release()
	reports, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer reports.Close()
	var output suite.Tail
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = &output, &output, []*os.File{theirs}
	err = cmd.Start()
	theirs.Close()
	r := &RealResult{}
	if err == nil {
		r.read(reports, c.Tests[len(c.Tests)-1], c.Namesakes, c.Suite.Module)
		defer time.AfterFunc(cleanUpTime, kill).Stop()
		_, _ = io.Copy(io.Discard, reports) // a full pipe would block the clean-up
		_ = cmd.Wait()                      // the reports say more than the exit code
	}
	switch {
	case ctx.Err() != nil && !r.hasVerdict():
		return nil, context.Cause(ctx)
	case err != nil:
		return nil, fmt.Errorf("cannot start the test binary: %w", err)
	}
	r.Output = output.String()
	if r.State == wire.Running {
		r.State, r.Crashed = wire.Failed, true
		r.Failure = &wire.FailedAssertion{Message: fmt.Sprintf("the test binary ends with %v:\n%s", cmd.ProcessState, r.Output)}
	}
	return r, nil
}

// command returns the command that starts the test binary, with its settings in dir.
func (c *RealCase) command(ctx context.Context, dir string) (*exec.Cmd, error) {
	cmd := exec.CommandContext(ctx, c.Suite.Binary, c.Suite.ReplayArgs()...)
	parallel := c.Suite.ParallelLimit()
	defaults := map[string]string{"ginkgo.seed": strconv.FormatInt(int64(c.Seed), 10), "ginkgo.no-color": "true", "test.parallel": strconv.Itoa(parallel)}
	settings, err := json.Marshal(wire.Real{Tests: c.Tests, Defaults: defaults, Parallel: parallel, Faults: c.Faults, Kinds: c.Kinds, Probe: c.Probe})
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "vmreplay.json")
	cmd.Dir = c.Suite.Dir
	// The last value of a variable counts. The suite's KUBECONFIG leads nowhere, as in the simulation.
	cmd.Env = slices.Concat([]string{"KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=3m"}, diskcache.WithUserTempDir(c.Suite.Env), []string{
		wire.EnvReal + "=" + file, "KUBEBUILDER_ASSETS=" + c.Assets,
		"TEST_ASSET_KUBE_APISERVER=" + filepath.Join(c.Assets, "kube-apiserver"), "TEST_ASSET_ETCD=" + filepath.Join(c.Assets, "etcd"),
	})
	return cmd, os.WriteFile(file, settings, 0o600)
}
