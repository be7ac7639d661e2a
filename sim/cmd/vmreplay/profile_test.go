package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
)

func TestProfileFlag(t *testing.T) {
	t.Setenv(cli.EnvProfile, "") // the command sets it
	folder := filepath.Join(t.TempDir(), "profiles")
	expect(t, []string{"version", "--profile", folder}, exitOK)
	for _, pattern := range []string{"vmreplay-*.cpu", "vmreplay-*.heap"} {
		files, _ := filepath.Glob(filepath.Join(folder, pattern))
		if len(files) != 1 {
			t.Fatalf("%s matches %v, want one file", pattern, files)
		}
		if data, err := os.ReadFile(files[0]); len(data) == 0 {
			t.Errorf("%s is empty: %v", files[0], err)
		}
		expect(t, []string{"version", "--profile", files[0]}, exitBadInput, "--profile: expected a folder that can be written")
	}
}
