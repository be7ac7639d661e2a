package checkout

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A bundle has only some files of a vendor folder, and the go command refuses to load those.
func TestBundleOfAnotherVersionIgnoresItsVendorFolder(t *testing.T) {
	root := testfiles.New(t, map[string]string{
		"vmreplay-bundle.json":               `{"version": "v0.0.1", "operator": "operator"}`,
		"operator/go.mod":                    "module operator.example\ngo 1.25\nrequire dep.example v0.0.0\nreplace dep.example => ./dep\n",
		"operator/main.go":                   "package main\nimport _ \"dep.example\"\nfunc main() {}\n",
		"operator/dep/go.mod":                "module dep.example\ngo 1.25\n",
		"operator/dep/dep.go":                "package dep\n",
		"operator/vendor/dep.example/dep.go": "package dep\n",
	})
	source := Tree{Dir: filepath.Join(root, "operator"), Package: "."}
	if files, err := source.SourceFiles(); err != nil || len(files) != 1 || files[0].Name != "main.go" {
		t.Errorf("want main.go from the go command, got %v, %v", files, err)
	}
}
