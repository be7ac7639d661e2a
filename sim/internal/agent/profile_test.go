package agent_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestChildWritesProfiles(t *testing.T) {
	plain, profiled, folder := minute(), minute(), t.TempDir()
	r, _ := remote(t, "bursts")
	runInChild(r, plain)
	t.Setenv("VMREPLAY_PROFILE", folder)
	r, _ = remote(t, "bursts")
	runInChild(r, profiled)
	if diff := cmp.Diff(plain.log, profiled.log); diff != "" {
		t.Errorf("the runs differ (-plain +profiled):\n%s", diff)
	}
	files, _ := filepath.Glob(filepath.Join(folder, "operator-*"))
	if len(files) != 2 {
		t.Fatalf("the child wrote %v, want a CPU and a heap profile", files)
	}
	for _, file := range files {
		if data, err := os.ReadFile(file); len(data) == 0 {
			t.Errorf("%s is empty: %v", file, err)
		}
	}
}
