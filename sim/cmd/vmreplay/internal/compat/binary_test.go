package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// binDir holds the vmreplay binary of the checkout while the tests run.
var binDir string

func TestMain(m *testing.M) {
	var err error
	if binDir, err = os.MkdirTemp("", "vmreplay-compat"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(binDir)
	m.Run()
}

var buildOnce = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "build", "-ldflags=-s -w", "-o", binDir, "./sim/cmd/vmreplay")
	cmd.Dir = checkout
	return cmd.CombinedOutput()
})

// binary returns the path of the checkout's vmreplay. It builds one, once, unless make has.
func binary(t *testing.T) string {
	t.Helper()
	dependOnSources(t)
	if built := os.Getenv("VMREPLAY_UNDER_TEST"); built != "" {
		return built
	}
	if out, err := buildOnce(); err != nil {
		t.Fatalf("build vmreplay: %v\n%s", err, out)
	}
	return filepath.Join(binDir, "vmreplay")
}
