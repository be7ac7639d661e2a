package session

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// EnvInvocation tells a test binary which call of goTest has started it.
const EnvInvocation = "VMREPLAY_TEST_INVOCATION"

// EnvOnlyForReplays tells a test binary that the session keeps it, and runs none of its tests now.
const EnvOnlyForReplays = "VMREPLAY_TEST_ONLY_FOR_REPLAYS"

// EnvHasPassed tells a test binary that its result has come from the cache, and that the session keeps it as if it had run.
const EnvHasPassed = "VMREPLAY_TEST_HAS_PASSED"

// ShimFolder holds the script "go" of a session. Build flags in GOFLAGS would do without it, but would also give the patched
// runtime, which has no secure randomness, to every program that a Makefile builds.
const ShimFolder = "bin"

// LeaveShim removes the shim from the PATH of this process, and returns env with that PATH.
func LeaveShim(env []string) []string {
	session := os.Getenv(envSession)
	if session == "" {
		return env
	}
	folders := slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(dir string) bool { return dir == filepath.Join(session, ShimFolder) })
	path := strings.Join(folders, string(filepath.ListSeparator))
	_ = os.Setenv("PATH", path) // fails only for a bad name
	return append(slices.Clip(env), "PATH="+path)
}

// Environment returns the variables of all commands in the session.
func (s *TestSession) Environment(user []string) ([]string, error) {
	self, err := os.Executable()
	env, unwritten := WithoutCluster(user, s.dir)
	return append(env, s.OwnVariables(self)...), errors.Join(err, unwritten)
}

// OwnVariables returns the variables with which a process finds the session. self is the path of vmreplay.
func (s *TestSession) OwnVariables(self string) []string {
	return []string{envSession + "=" + s.dir, wire.EnvHost + "=" + self, execute.RunnerProtocol}
}

// transientVariables change between two equal starts. A shell sets the first four, and the ginkgo command names a new pipe for
// each process.
var transientVariables = []string{"_", "PWD", "OLDPWD", "SHLVL", "GINKGO_LIFELINE_FD", "GINKGO_LIFELINE_ID"}

// HashVariables identifies the user's variables without storing them, because they may hold credentials.
func HashVariables(env []string) string {
	values := map[string]string{}
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		if !slices.Contains(transientVariables, name) {
			values[name] = value
		}
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", values)))
}
