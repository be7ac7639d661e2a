package tree

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The hook fits the controller-runtime that vmreplay is built with and moves no line. A release that it does
// not fit is left alone.
func TestCacheReadsEdit(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(goOutput(t, ".", "list", "-m", "-f", "{{.Dir}}", cacheReadsEdit.module)), cacheReadsEdit.file))
	if err != nil {
		t.Fatal(err)
	}
	original := string(text)
	if edited, fits := cacheReadsEdit.apply(original); !fits || edited == original || strings.Count(edited, "\n") != strings.Count(original, "\n") {
		t.Errorf("want an edit that keeps the lines, got %v:\n%s", fits, edited)
	}
	if _, fits := cacheReadsEdit.apply(strings.ReplaceAll(original, "listOpts", "options")); fits {
		t.Error("the edit fits a file without one of its parts")
	}
}
