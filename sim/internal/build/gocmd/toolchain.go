package gocmd

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
)

// selectToolchain falls back to the installed Go when the toolchain line of go.mod or go.work
// names a toolchain that would have to be downloaded or that cannot be patched. That line is only
// a preference. The go line is a requirement, and a GOTOOLCHAIN that names a version is the user's
// choice, so selectToolchain overrides neither.
func (t *GoTool) selectToolchain() {
	t.goEnv = t.offlineGoEnv()
	if isPatchable(t.goEnv) {
		return
	}
	setting := strings.TrimSpace(string(t.runOffline("env", "GOTOOLCHAIN").stdout))
	if !slices.Contains([]string{"auto", "path"}, strings.TrimPrefix(setting, "local+")) {
		return
	}
	installed := *t
	installed.toolchain = "local"
	// go list fails if the go line is newer than the toolchain.
	listed := installed.runOffline(append([]string{"list", "-m"}, t.BuildFlags()...)...)
	if listed.err != nil {
		return
	}
	installed.goEnv = installed.offlineGoEnv()
	if isPatchable(installed.goEnv) {
		*t = installed
	}
}

// offlineGoEnv returns the answer to askForGoEnv, or nil if the selected toolchain is not on this machine.
func (t *GoTool) offlineGoEnv() map[string]string {
	r := t.runOffline(askForGoEnv...)
	var env map[string]string
	err := json.Unmarshal(r.stdout, &env)
	if r.err != nil || err != nil {
		return nil
	}
	return env
}

// isPatchable reports whether the required patches match the toolchain of a go environment, which may be nil.
func isPatchable(env map[string]string) bool {
	if env == nil {
		return false
	}
	if goruntime.IsTested(env["GOVERSION"]) {
		return true
	}
	_, err := goruntime.Files(env["GOROOT"])
	return err == nil
}

// AllowOverlayOfGoroot makes a downloaded toolchain patchable. The go command refuses to overlay files in the module cache,
// so the toolchain is used through a symbolic link in dir.
func (t *GoTool) AllowOverlayOfGoroot(dir string) error {
	root := t.goEnv["GOROOT"]
	if _, isDownloaded := t.InModuleCache(root); !isDownloaded {
		return nil
	}
	// Each module cache gets its own link, because the user may move one, or have several.
	digest := sha256.Sum256([]byte(root))
	link := filepath.Join(dir, fmt.Sprintf("%s-%x", filepath.Base(root), digest[:6]))
	err := os.Symlink(root, link)
	if err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	t.goroot = link
	return nil
}
