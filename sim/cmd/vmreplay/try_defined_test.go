package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An operator that defines kinds gets an object of one: of that whose definer has it make usual objects.
func TestTryKindOfTheOperatorsMaking(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", filepath.Join(os.TempDir(), "vmreplay-test-cache"))
	kept := t.TempDir()
	answers(t, "try testdata/definer --budget 1 --keep "+kept, exitOK,
		"example Shed (examples/maps/object.yaml), of a kind that the operator defines for the Blueprint in examples/maps/example.yaml",
		"played shed-created:", "played shed-deleted:")
	text, err := os.ReadFile(filepath.Join(kept, "stories/shed-created.yaml"))
	if err != nil || !strings.Contains(string(text), "kind: ConfigMap\n    metadata:\n      name: one") {
		t.Errorf("want the ConfigMap of the Shed in the end: %v\n%s", err, text)
	}
}
