// Package envtest provides fake kube-apiserver and etcd binaries for controller-runtime's
// envtest. Each envtest.Environment starts its own pair, and so gets its own simulated cluster.
//
// Assets writes the binaries as shell scripts that start vmreplay. In that process, RunEtcd or
// RunAPIServer does the work.
package envtest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// The names of the fake binaries.
const (
	APIServer = "kube-apiserver"
	Etcd      = "etcd"
)

// Assets is the directory that holds the fake binaries and their messages.
type Assets string

// Write creates the fake binaries. Each one runs command, followed by its own name, "--" and
// its arguments.
func (a Assets) Write(command []string) error {
	for _, name := range []string{APIServer, Etcd} {
		// envtest searches the output of --help for optional flags. The fakes offer none.
		script := fmt.Sprintf("#!/bin/sh\n[ \"$1\" = --help ] && exit 0\nexec %s %s -- \"$@\"\n", shellword.Join(command), name)
		if err := os.WriteFile(a.path(name), []byte(script), 0o700); err != nil {
			return err
		}
	}
	return nil
}

// Env returns the environment variables that make envtest use the fake binaries. They take
// precedence over KUBEBUILDER_ASSETS, which Makefiles often set, and over BinaryAssetsDirectory.
func (a Assets) Env() []string {
	env := []string{"TEST_ASSET_KUBE_APISERVER=" + a.path(APIServer), "TEST_ASSET_ETCD=" + a.path(Etcd)}
	if kubectl, err := exec.LookPath("kubectl"); err == nil && os.Getenv("TEST_ASSET_KUBECTL") == "" {
		env = append(env, "TEST_ASSET_KUBECTL="+kubectl)
	}
	return env
}

// Report records a warning or an error of a fake binary for Messages. envtest discards the
// output of the binaries by default.
func (a Assets) Report(message string) error {
	f, err := os.OpenFile(a.path("messages"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, strings.ReplaceAll(message, "\n", " "))
	return errors.Join(err, f.Close())
}

// Messages returns what the fake binaries reported, sorted and without duplicates.
func (a Assets) Messages() ([]string, error) {
	text, err := os.ReadFile(a.path("messages"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	lines := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	slices.Sort(lines)
	return slices.Compact(lines), err
}

func (a Assets) path(name string) string { return filepath.Join(string(a), name) }
