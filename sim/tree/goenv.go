package tree

import (
	"encoding/json"
	"fmt"
	"go/version"
	"maps"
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
	"env", "-json", "GOVERSION", "GOMOD", "GOWORK", "GOFLAGS", "GOEXPERIMENT", "GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOFIPS140",
}, machineVariables...)

// readGoEnv sets t.goEnv, unless it is set. It downloads the toolchain if necessary.
func (t *Tree) readGoEnv() error {
	if t.goEnv != nil {
		return nil
	}
	out, err := t.run(askForGoEnv...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, &t.goEnv); err != nil {
		return fmt.Errorf("go env in %s: %w", t.packageDir(), err)
	}
	return nil
}

// goFlagsWord matches a word of GOFLAGS. The go command accepts quotes only around a whole word.
var goFlagsWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// goFlags returns the words of go env GOFLAGS, which come from the environment or from go env -w.
func (t *Tree) goFlags() (words []string) {
	for _, match := range goFlagsWord.FindAllStringSubmatch(t.goEnv["GOFLAGS"], -1) {
		words = append(words, match[1]+match[2]+match[3])
	}
	return words
}

// environment returns the go environment variables that affect a build. It fails if the Go version is too old
// for lockstep.
func (t *Tree) environment() (map[string]string, error) {
	if t.isBundled() {
		return map[string]string{}, nil
	}
	if err := t.readGoEnv(); err != nil {
		return nil, err
	}
	found, _, _ := strings.Cut(t.goEnv["GOVERSION"], " ")
	if version.IsValid(found) && version.Compare(found, oldestGo) < 0 {
		return nil, fmt.Errorf("%s: expected %s or later, because virtual time needs testing/synctest, found %s: install a newer Go, or set GOTOOLCHAIN=%s to download one", t.Dir, oldestGo, found, suggestedGo)
	}
	return maps.Clone(t.goEnv), nil
}
