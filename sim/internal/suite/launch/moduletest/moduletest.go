// Package moduletest writes small Go modules for tests. Their controller-runtime is a stub, so nothing is downloaded or compiled.
package moduletest

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// Source files of a package p: PlainFile imports nothing, and SuiteFile imports envtest.
const (
	PlainFile = "package p\n"
	SuiteFile = "package p\nimport _ \"" + libraries.Envtest + "\"\n"
)

// Tagged returns a file with a build constraint.
func Tagged(constraint, file string) string { return "//go:build " + constraint + "\n\n" + file }

// Enter makes a module with some files the working directory. Its controller-runtime is a stub.
func Enter(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	files["go.mod"] = "module m.example\ngo 1.25\nrequire sigs.k8s.io/controller-runtime v0.1.0\nreplace sigs.k8s.io/controller-runtime => ./stub\n"
	files["stub/go.mod"] = "module sigs.k8s.io/controller-runtime\ngo 1.25\n"
	files["stub/pkg/envtest/p.go"] = PlainFile + `import _ "sigs.k8s.io/controller-runtime/pkg/client"`
	files["stub/pkg/client/p.go"] = PlainFile
	files["stub/helper/p.go"] = SuiteFile
	for name, text := range files {
		testfiles.Write(t, filepath.Join(dir, name), text)
	}
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOPROXY", "off")
	t.Chdir(dir)
	return dir
}
