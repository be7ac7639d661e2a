package gotest

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
)

// Binary runs a test binary in the simulation, in place of that binary, and returns its exit code.
func Binary(ctx context.Context, t *testing.T, binary string, args suite.Args, streams Streams) (int, error) {
	s, ctx, err := join(ctx)
	if err != nil {
		return 0, err
	}
	leaveShim(nil)
	silenceLibraries()
	if err := cmp.Or(s.provideAssets(), s.forgetCluster()); err != nil {
		return 0, err
	}
	s.NoCluster = takeSwitch(wire.EnvNoCluster)
	isOnlyForReplays := takeSwitch(envOnlyForReplays)
	if isOnlyForReplays {
		return exitPassed, s.keep(replayBuilds, binary, args)
	}
	if s.Mode == buildsOnly {
		return exitPassed, s.keep(suites, binary, args)
	}
	if hasSavedFindings(args) {
		if err := s.keep(suites, binary, args); err != nil {
			return 0, err
		}
	}
	traced, err := s.traceSuite(binary, args)
	if err != nil {
		return 0, err
	}
	limited := ctx
	if timeout, _ := time.ParseDuration(args.Value("test.timeout")); timeout > 0 { // the binary counts only virtual time
		var cancel func()
		limited, cancel = context.WithTimeout(ctx, timeout+realTimeGrace)
		defer cancel()
	}
	c := suite.Invocation{Options: s.Options, Binary: binary, Args: args, Stdout: streams.Stdout, Stderr: streams.Stderr}
	endSingleRun := singlerun.Begin()
	began := time.Now()
	r, err := execute.Run(limited, t, c)
	took := time.Since(began)
	endSingleRun() // the control runs can share their work
	if err != nil {
		return 0, err
	}
	if r.Ending == suite.Interrupted && ctx.Err() == nil {
		r.Ending, r.Detail = suite.Abandoned, "-timeout has passed in real time, because the simulation of this suite is slower than its clock"
	}
	here, _ := os.Getwd() // the binary could not have started without it
	record := binaryRun{Package: relativeTo(s.WorkDir, here), Invocation: os.Getenv(envInvocation), Args: args, Tags: buildSetting(binary, "-tags"), NoCluster: s.NoCluster}
	if r.HasVerdict() && len(r.Failures) > 0 && !s.NoCluster { // the control runs delay requests
		c.Module = moduleOf(here)
		record.Explanations = examineFailures(limited, t, c, r, took)
	}
	record.SuiteResult = *r
	record.Traced = traced
	if !r.HasVerdict() { // the binary itself has printed nothing about its end
		s.printEarlyEnd(streams.Stderr, r)
	}
	if err := s.save(runs, record); err != nil {
		return 0, err
	}
	return exitCodeOfBinary(r), nil
}

func exitCodeOfBinary(r *suite.SuiteResult) int {
	switch {
	case !r.HasVerdict():
		return exitNoVerdict
	case r.ExitCode == 0 && !r.Passed():
		return exitFailed
	}
	return r.ExitCode
}

// takeSwitch reports whether a variable is set, and unsets it, so that no other test binary inherits it.
func takeSwitch(name string) bool {
	_, isSet := os.LookupEnv(name)
	os.Unsetenv(name)
	return isSet
}

// silenceLibraries keeps the API server's libraries from writing into the output.
func silenceLibraries() { klog.SetLogger(logr.Discard()) }

// realTimeGrace keeps a short -timeout from depending on the machine's load. go test kills a binary a minute after its timeout.
const realTimeGrace = 45 * time.Second

// forgetCluster undoes what a Makefile may have exported, or written into the session's kubeconfig. On a system without
// namespaces, a program that the suite starts could reach that cluster.
func (s *session) forgetCluster() error {
	for _, name := range clusterVariables {
		os.Unsetenv(name)
	}
	file, err := os.CreateTemp(s.dir, "kubeconfig")
	if err != nil {
		return err
	}
	_, err = file.WriteString(nowhere)
	return cmp.Or(err, file.Close(), os.Setenv("KUBECONFIG", file.Name()))
}

// provideAssets sets KUBEBUILDER_ASSETS, without which some suites skip their tests. The servers there are never started.
func (s *session) provideAssets() error {
	if os.Getenv(envAssets) != "" {
		return nil
	}
	dir, err := os.MkdirTemp(s.dir, wire.StandInAssets)
	if err != nil {
		return err
	}
	return cmp.Or(writeAssets(dir), os.Setenv(envAssets, dir))
}

const envAssets = "KUBEBUILDER_ASSETS"

func writeAssets(dir string) error {
	for _, name := range []string{"etcd", "kube-apiserver"} {
		script := "#!/bin/sh\necho 'vmreplay test simulates " + name + " only for envtest: set " + envAssets + " to start the real one' >&2\nexit 1\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700); err != nil {
			return err
		}
	}
	if kubectl, err := exec.LookPath("kubectl"); err == nil {
		if err := os.Symlink(kubectl, filepath.Join(dir, "kubectl")); err != nil {
			return err
		}
	}
	return nil
}

// relativeTo writes a path below dir as the go command would take it, and returns any other path unchanged.
func relativeTo(dir, path string) string {
	switch rel, err := filepath.Rel(dir, path); {
	case err != nil || !filepath.IsLocal(rel):
		return path
	case rel == ".":
		return rel
	default:
		return "./" + rel
	}
}
