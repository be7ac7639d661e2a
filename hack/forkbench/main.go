// Command forkbench prints the CPU time of one run of a scenario, in copies of a started process and in fresh processes:
//
//	go run ./hack/forkbench -dir CHECKOUT [-runs N] -- ARGUMENTS OF vmreplay run
//
// For each way, it repeats the scenario once and N+1 times. The difference is the cost of N runs, without the cost of the command.
// The scenario must pass, because a failure is repeated in a fresh process.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// A benchmark runs one scenario in a checkout.
type benchmark struct {
	binary, dir string
	args        []string
	runs        int
}

func main() {
	var b benchmark
	flag.StringVar(&b.binary, "vmreplay", "bin/vmreplay", "the binary to measure")
	flag.StringVar(&b.dir, "dir", "", "the checkout of the controller")
	flag.IntVar(&b.runs, "runs", 10, "the number of measured runs of each way")
	flag.Parse()
	b.args = flag.Args()
	if err := b.compare(); err != nil {
		fmt.Fprintln(os.Stderr, "forkbench:", err)
		os.Exit(1)
	}
}

func (b benchmark) compare() (err error) {
	if b.dir == "" || len(b.args) == 0 || b.runs < 1 {
		return fmt.Errorf("expected -dir, a scenario and at least one run, found %q: see go doc ./hack/forkbench", os.Args[1:])
	}
	if b.binary, err = filepath.Abs(b.binary); err != nil {
		return err
	}
	if _, err := b.cpuOf(1); err != nil { // builds the checkout
		return err
	}
	forked, err := b.cpuOfRun()
	if err != nil {
		return err
	}
	fresh, err := b.cpuOfRun("--isolate")
	if err != nil {
		return err
	}
	fmt.Printf("CPU seconds of a run: %.2f forked, %.2f fresh, a ratio of %.1f\n", forked.Seconds(), fresh.Seconds(), fresh.Seconds()/forked.Seconds())
	return nil
}

func (b benchmark) cpuOfRun(flags ...string) (time.Duration, error) {
	ofOne, err := b.cpuOf(1, flags...)
	if err != nil {
		return 0, err
	}
	ofAll, err := b.cpuOf(1+b.runs, flags...)
	return (ofAll - ofOne) / time.Duration(b.runs), err
}

// cpuOf returns the CPU time of a command with some runs, and of all its processes.
func (b benchmark) cpuOf(runs int, flags ...string) (time.Duration, error) {
	cmd := exec.Command(b.binary, slices.Concat([]string{"run", "--repeat", strconv.Itoa(runs)}, flags, b.args)...)
	cmd.Dir = b.dir
	if printed, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("expected %q to pass, found %w:\n%s", cmd.Args, err, printed)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
