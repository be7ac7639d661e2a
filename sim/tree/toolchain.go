package tree

import (
	"encoding/json"
	"slices"
	"strings"
)

// selectToolchain falls back to the installed Go when the toolchain line of go.mod or go.work
// names a toolchain that would have to be downloaded or that cannot be patched. That line is only
// a preference. The go line is a requirement, and a GOTOOLCHAIN that names a version is the user's
// choice, so selectToolchain overrides neither.
func (t *Tree) selectToolchain() {
	if t.hasPatchableGo() {
		return
	}
	setting := strings.TrimSpace(string(t.runOffline("env", "GOTOOLCHAIN").stdout))
	if !slices.Contains([]string{"auto", "path"}, strings.TrimPrefix(setting, "local+")) {
		return
	}
	installed := *t
	installed.localToolchain = true
	// go list fails if the go line is newer than the toolchain.
	satisfiesGoLine := installed.runOffline(append([]string{"list", "-m"}, t.buildFlags()...)...).err == nil
	if t.localToolchain = satisfiesGoLine && installed.hasPatchableGo(); t.localToolchain {
		t.goEnv = installed.goEnv
	}
}

// hasPatchableGo reports whether the toolchain that the go command selects is on this machine and
// accepts the runtime patches. If it is on this machine, its answer replaces t.goEnv.
func (t *Tree) hasPatchableGo() bool {
	t.goEnv = nil
	if r := t.runOffline(askForGoEnv...); r.err != nil || json.Unmarshal(r.stdout, &t.goEnv) != nil {
		return false
	}
	_, err := patchedRuntime(t.goEnv["GOROOT"])
	return err == nil
}
