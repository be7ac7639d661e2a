package checkout

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// vendoring returns a tree that has its own nested module under vendor too, and a second program. Its only patch changes a
// constant in some files.
func vendoring(t *testing.T, files ...string) *Subject {
	t.Helper()
	const setting = "\n\nconst Seconds = 150\n"
	c := tiny(t)
	for name, text := range map[string]string{
		"go.mod":                    tinyMod + "\nrequire tiny.example/internal v0.0.0\n\nreplace tiny.example/internal => ./internal\n",
		"vendor/modules.txt":        "# tiny.example/internal v0.0.0 => ./internal\n## explicit; go 1.22\ntiny.example/internal/runtime\n# tiny.example/internal => ./internal\n",
		"internal/go.mod":           "module tiny.example/internal\n\ngo 1.22\n",
		"internal/runtime/lease.go": "package runtime" + setting,
		"ctl/lease.go":              "package ctl" + setting,
		"ctl/imports.go":            "package ctl\n\nimport _ \"tiny.example/internal/runtime\"\n",
		"sidecar/cmd/main.go":       "package main\n\nimport _ \"tiny.example/sidecar/access\"\n\nfunc main() {}\n",
		"sidecar/access/lease.go":   "package access" + setting,
		"unused/lease.go":           "package unused" + setting,
		"notes.txt":                 "notes" + setting,
		vendoredLease:               "package runtime" + setting,
	} {
		testfiles.Write(t, filepath.Join(c.Tree.Dir, name), text)
	}
	var patch strings.Builder
	for _, name := range files {
		fmt.Fprintf(&patch, "--- a/%s\n+++ b/%[1]s\n@@ -2,2 +2,2 @@\n \n-const Seconds = 150\n+const Seconds = 15\n", name)
	}
	c.Patches = filepath.Join(t.TempDir(), "93-shorten.diff")
	testfiles.Write(t, c.Patches, patch.String())
	return open(t, c)
}

const vendoredLease = "vendor/tiny.example/internal/runtime/lease.go"

func TestAPatchOfAVendoredPackageIsNotExcused(t *testing.T) {
	got := vendoring(t, "internal/runtime/lease.go", "ctl/lease.go").explainInert(0)
	want := "it changes internal/runtime/lease.go, but the build compiles " + vendoredLease + " instead."
	if !strings.HasPrefix(got, want) || strings.Contains(got, "--allow-inert") {
		t.Errorf("want %q and no --allow-inert, got %q", want, got)
	}
}

func TestAnInertPatchNamesTheCodeThatIsNotBuilt(t *testing.T) {
	const isBuilt = "every scenario has the same result"
	for files, want := range map[string]string{
		"sidecar/access/lease.go notes.txt":          "it changes sidecar/access, which is part of another program (sidecar/cmd), and the scenarios run ctl.",
		"unused/lease.go":                            "it changes unused, which ctl does not import.",
		"sidecar/access/lease.go ctl/lease.go":       isBuilt,
		"internal/runtime/lease.go " + vendoredLease: isBuilt,
	} {
		if got := vendoring(t, strings.Fields(files)...).explainInert(0); !strings.HasPrefix(got, want) {
			t.Errorf("%s: want %q, got %q", files, want, got)
		}
	}
}
