package build

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// Go's build cache knows a package by its folder, so a temporary copy of a revision would share no package of its module
// with the working tree. The copy is therefore compiled at its origin: an overlay shows its files at the paths of the
// working tree. Everything else, such as listing, instrumenting and running, happens in the copy.

// compileAtOrigin is compile for a copy of a revision. It reports false if the tree must be compiled in its own folder.
// That includes every failure, so that errors always describe the copy.
func (o *OperatorBuild) compileAtOrigin(t *target, changes ChangedFiles, out string) bool {
	files := revision.CopyContaining(o.Builder.Go.Dir)
	if files == nil || o.forDebugger || o.needsItsFolder() {
		return false
	}
	in, err := o.inputsWith(changes)
	isInWorkingTree := func(path string) bool { return files.Origin(path) == "" && files.Path(path) != "" } // the overlay would change it
	if err != nil || in.includesFiles || files.Path(files.Dir) != "" || slices.ContainsFunc(in.paths, isInWorkingTree) {
		return false
	}
	modules := o.Builder.Go.ModuleFiles()
	if vendored, err := os.ReadFile(modules["modules.txt"]); err == nil { // the go command reads this file without the overlay
		if other, _ := os.ReadFile(files.Origin(modules["modules.txt"])); !bytes.Equal(vendored, other) {
			return false
		}
	}
	work := modules["go.work"]
	atOrigin := o.Builder.Go.At(files.Origin(o.Builder.Go.Dir), cmp.Or(files.Origin(work), work, "off"))
	if atOrigin == nil { // the go command selects its toolchain before it reads the overlay
		return false
	}
	inCopy, err := o.Builder.overlayFor(t)
	if err != nil {
		return false
	}
	moved := inCopy.clone()
	moved.replace = overlayAtOrigin(files, slices.Concat(in.paths, workspaceModules(work)))
	for path, file := range inCopy.replace {
		moved.replace[cmp.Or(files.Origin(path), path)] = file
	}
	err = o.Builder.runCompiler(atOrigin, t, moved, out)
	return err == nil
}

// needsItsFolder reports whether the tree is a copy whose code asks for the path of its own source file. Such a program may
// read the files beside that path, so its binary is right only in the folder in which it was compiled.
func (o *OperatorBuild) needsItsFolder() bool {
	if revision.CopyContaining(o.Builder.Go.Dir) == nil {
		return false
	}
	call := []byte("runtime.Caller(0)")
	sources, _ := o.sources() // the build reports this error, and a file that cannot be read
	return bytes.Contains(o.binding.Text, call) || slices.ContainsFunc(sources, func(file gocmd.ModuleSource) bool {
		text, _ := os.ReadFile(file.Path)
		return bytes.Contains(text, call)
	})
}

// overlayAtOrigin returns an overlay that shows some files of a copy in the working tree. In the folders above those files, it
// hides what only the working tree has. Equal files are replaced too, because the user may edit them during the build.
func overlayAtOrigin(files *revision.Copy, paths []string) map[string]string {
	replace := map[string]string{}
	seen := map[string]bool{}
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil || files.Origin(path) == "" {
			continue
		}
		replace[files.Origin(path)] = path
		for dir := filepath.Dir(path); !seen[dir] && files.Origin(dir) != ""; dir = filepath.Dir(dir) {
			seen[dir] = true
			entries, _ := os.ReadDir(files.Origin(dir)) // the change may have deleted the folder
			for _, entry := range entries {
				own := filepath.Join(dir, entry.Name())
				if _, err := os.Lstat(own); err != nil {
					replace[files.Origin(own)] = ""
				}
			}
		}
	}
	return replace
}

// workspaceModules returns the go.mod files that a go.work file uses. Each takes part in the selection of versions, even if
// the build has none of its packages.
func workspaceModules(work string) (paths []string) {
	text, _ := os.ReadFile(work) // most trees have no workspace
	if file, err := modfile.ParseWork(work, text, nil); err == nil {
		for _, use := range file.Use {
			paths = append(paths, filepath.Join(filepath.Dir(work), use.Path, "go.mod"))
		}
	}
	return paths
}
