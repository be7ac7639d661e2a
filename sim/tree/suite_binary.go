package tree

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// GoTestBinary builds the tests of the tree's package, which must import envtest or vmreplay/guest. library is as for
// GoTest. files replaces files by their absolute paths, and nil removes one. title names a slow build for the user.
// A failure of the go command is a *BuildError.
//
// To share all compiled dependencies with the operator's main function, the build omits reconcilesEdit. The binary
// therefore cannot repeat a reconcile.
//
// Deprecated: Only vmreplay itself is meant to use this name.
func GoTestBinary(t Tree, library, files map[string][]byte, title, out string) error {
	edits := slices.DeleteFunc(slices.Concat(dependencyEdits, suiteEdits), func(e dependencyEdit) bool { return e.file == reconcilesEdit.file })
	b, err := suiteBuilder(&t, edits)
	if err != nil {
		return err
	}
	held, err := b.cache.holdBuildFiles()
	if err != nil {
		return err
	}
	defer held.Close()
	b.cache.building = true
	replace, names := map[string]string{}, map[string]string{}
	for path, text := range files {
		if replace[path] = ""; text == nil {
			continue
		}
		if replace[path], err = b.cache.file(filepath.Base(path), text); err != nil {
			return err
		}
		names[filepath.Base(replace[path])] = path
	}
	cancel := b.cache.announceIfSlow(title) // without a duration, which depends on what other builds have compiled
	defer cancel()
	for {
		if err = b.compileSuite(library, maps.Clone(replace), out); err == nil || diskcache.IsFull(err) {
			return err
		}
		if !b.dropFailedEdit(err) {
			return &BuildError{err: errors.New(restoreFileNames(err.Error(), names))}
		}
	}
}

func (b *builder) compileSuite(library map[string][]byte, replace map[string]string, out string) error {
	dir, err := os.MkdirTemp("", "vmreplay-library")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	overlay := filepath.Join(dir, "overlay.json")
	if err := b.writeSuiteOverlay(overlay, library, replace); err != nil {
		return err
	}
	if err := b.checkEnvtest(); err != nil && b.editedPackages[environmentEdit.packagePath()].dir != "" {
		return err
	}
	args := slices.Concat([]string{"-overlay=" + overlay, "-race=false"}, b.tree.leanFlags(), b.tree.buildFlags())
	counting, stop := b.countPackages(args)
	defer stop()
	_, err = b.tree.run(slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + out}, args, counting, []string{"."})...)
	return err
}
