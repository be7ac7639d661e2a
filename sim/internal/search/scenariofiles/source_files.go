package scenariofiles

import (
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// ReadSources returns the files of a tree's own module that its package is built from, with paths relative to module.
func ReadSources(module string, t checkout.Tree) (sources []coverage.SourceFile, _ error) {
	files, err := t.SourceFiles()
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		text, err := os.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		path, err := filepath.Rel(module, f.Path)
		if err != nil {
			return nil, err
		}
		sources = append(sources, coverage.SourceFile{Name: f.Name, Path: filepath.ToSlash(path), AbsolutePath: f.Path, Package: f.Package, Text: text})
	}
	return sources, nil
}
