//go:build linux

// Command testbench measures how long a user waits for stock `go test` on real envtest, and for `vmreplay test`.
// It works on a copy of any checkout, and prints a Markdown table:
//
//	KUBEBUILDER_ASSETS=DIR go run ./hack/testbench -dir CHECKOUT -- ./internal/... -tags=integration
//
// Write the flags of go test as -name=value, because every word without a dash is a package.
// make bench-test supplies the servers of KUBEBUILDER_ASSETS, or else those of the conformance tests.
//
// The table has these cases:
//   - cold runs all packages, with an empty build cache and an empty cache of vmreplay. Modules are downloaded beforehand.
//   - edited repeats the command after a statement is added to the longest Reconcile that the first suite depends on.
//     Go may reuse the results of unaffected packages.
//   - unchanged repeats the command with -count=1. The row "without builds" sums the times of this case's test binaries.
//   - focused runs one spec of the first suite.
//
// Each row has the wall time, the CPU time and the peak memory of the whole process tree, including kube-apiserver and etcd.
// Memory is the sum of resident sizes, sampled five times a second. The row also compares the verdicts of tests and specs,
// except those that both sides skip. For that, each package with Ginkgo v2 gets one more test file in the copy, which sets
// the seed to 1 and prints the verdicts. A failing build ends the benchmark, but a failing test does not.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// options are the flags and arguments of the command.
type options struct {
	dir, vmreplay, keep string
	focus, focusPackage string
	cases               []string
	args                testArgs
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "the folder in which to test; its whole git repository is copied")
	flag.StringVar(&o.vmreplay, "vmreplay", "bin/vmreplay", "the binary to measure")
	flag.StringVar(&o.keep, "keep", "", "the folder in which the outputs and caches stay")
	flag.StringVar(&o.focus, "focus", "", "the focused spec, as for -ginkgo.focus, or for -run without Ginkgo (default: one that passed in the case before)")
	flag.StringVar(&o.focusPackage, "focus-package", "", "the suite of the edit and the focused spec, such as ./controllers (default: the first suite)")
	cases := flag.String("cases", "cold,edited,unchanged,focused", "the cases, in order; without cold, the caches are those in -keep, or else your own")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: KUBEBUILDER_ASSETS=DIR testbench -dir CHECKOUT [flags] -- PACKAGES [-name=value of go test]")
		flag.PrintDefaults()
	}
	flag.Parse()
	o.cases = strings.Split(*cases, ",")
	o.args = splitArgs(flag.Args())

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	err := run(ctx, o, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "testbench:", err)
		os.Exit(1)
	}
}

// complete checks the options before the first long build, and makes their paths absolute.
func (o *options) complete() (err error) {
	for _, name := range o.cases {
		if caseTitles[name] == "" {
			return fmt.Errorf("-cases: expected cold, edited, unchanged or focused, found %q", name)
		}
	}
	switch assets := os.Getenv("KUBEBUILDER_ASSETS"); {
	case slices.Contains(o.cases[1:], cold):
		return errors.New("-cases: expected cold only as the first case, because every case fills the caches")
	case o.cases[0] == focused && o.focus == "":
		return errors.New("-cases: expected a case before focused, from which to take a spec: add one, or pass -focus")
	case o.dir == "":
		return errors.New("expected a checkout, found none: pass -dir, or DIR to make")
	case !filepath.IsAbs(assets):
		return fmt.Errorf("KUBEBUILDER_ASSETS: expected the absolute path of a folder with kube-apiserver and etcd, found %q", assets)
	}
	o.vmreplay, err = exec.LookPath(o.vmreplay)
	if err != nil {
		return fmt.Errorf("-vmreplay: %w", err)
	}
	o.vmreplay, err = filepath.Abs(o.vmreplay)
	if err == nil && o.keep != "" {
		o.keep, err = filepath.Abs(o.keep)
	}
	return err
}
