package tree

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/tree/goroot"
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
	t.localToolchain = satisfiesGoLine && installed.hasPatchableGo()
}

// hasPatchableGo reports whether the toolchain that the go command selects is on this machine and
// accepts the runtime patches.
func (t *Tree) hasPatchableGo() bool {
	r := t.runOffline("env", "GOROOT")
	if r.err != nil {
		return false
	}
	_, err := goroot.Files(strings.TrimSpace(string(r.stdout)))
	return err == nil
}
