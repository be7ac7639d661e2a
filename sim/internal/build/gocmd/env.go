package gocmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
)

// machineVariables are the variables of the go command that differ between machines without changing what a
// program does.
var machineVariables = []string{
	"GOROOT", "GOMODCACHE", "CGO_ENABLED", "CGO_CFLAGS", "CGO_CPPFLAGS", "CGO_CXXFLAGS", "CGO_FFLAGS", "CGO_LDFLAGS",
	"CC", "CXX", "FC", "AR", "PKG_CONFIG", "GO_EXTLINK_ENABLED",
}

// askForGoEnv is the go command that prints the variables that affect a build, including the Go version.
var askForGoEnv = append([]string{
	"env", "-json", "GOVERSION", "GOMOD", "GOWORK", "GOFLAGS", "GOEXPERIMENT", "GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOFIPS140", "GOCACHE",
}, machineVariables...)

// readGoEnv sets t.goEnv, unless it is set. It downloads the toolchain if necessary.
func (t *GoTool) readGoEnv() error {
	if t.goEnv != nil {
		return nil
	}
	out, err := t.Run(askForGoEnv...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, &t.goEnv); err != nil {
		return fmt.Errorf("go env in %s: %w", t.PackageDir(), err)
	}
	return nil
}

// goFlagsWord matches a word of GOFLAGS. The go command accepts quotes only around a whole word.
var goFlagsWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// goFlags returns the words of go env GOFLAGS, which come from the environment or from go env -w.
func (t *GoTool) goFlags() []string { return SplitGoFlags(t.goEnv["GOFLAGS"]) }

// SplitGoFlags returns the words of a value of GOFLAGS.
func SplitGoFlags(value string) (words []string) {
	for _, match := range goFlagsWord.FindAllStringSubmatch(value, -1) {
		words = append(words, match[1]+match[2]+match[3])
	}
	return words
}

// Env returns the variables of the go command that affect a build.
func (t *GoTool) Env() map[string]string {
	env := maps.Clone(t.goEnv)
	delete(env, "GOCACHE") // a binary stays valid when that cache moves
	return env
}

// BuildCache returns GOCACHE.
func (t *GoTool) BuildCache() string { return filepath.Clean(t.goEnv["GOCACHE"]) }

// PortableEnv is Env without what differs between machines that build the same program.
func (t *GoTool) PortableEnv() map[string]string {
	env := t.Env()
	for _, name := range machineVariables {
		delete(env, name)
	}
	var kept []string
	for _, flag := range t.goFlags() {
		name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if name == "tags" || name == "ldflags" {
			kept = append(kept, flag)
		}
	}
	env["GOFLAGS"] = strings.Join(kept, " ")
	return env
}

// Version returns GOVERSION.
func (t *GoTool) Version() string { return t.goEnv["GOVERSION"] }

// Goroot returns the path through which the toolchain is used.
func (t *GoTool) Goroot() string { return cmp.Or(t.goroot, t.goEnv["GOROOT"]) }

// InModuleCache reports whether a path is in the module cache, and returns it relative to that cache.
func (t *GoTool) InModuleCache(path string) (relative string, _ bool) {
	relative, _ = filepath.Rel(t.goEnv["GOMODCACHE"], path) // on failure it is empty, which is not local
	return relative, filepath.IsLocal(relative)
}
