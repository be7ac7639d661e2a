package tree

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// Go's build cache knows a package by its folder, so a temporary copy of a revision would share no package of its module
// with the working tree. The copy is therefore compiled at its origin: an overlay shows its files at the paths of the
// working tree. Everything else, such as listing, instrumenting and running, happens in the copy.

// compileAtOrigin is compile for a copy of a revision. It reports false if the tree must be compiled in its own folder.
// That includes every failure, so that errors always describe the copy.
func (b *builder) compileAtOrigin(changes []patchedFile, replace map[string]string, out string) bool {
	files := revision.CopyContaining(b.tree.Dir)
	if files == nil || b.tree.debug != nil || b.needsItsFolder() {
		return false
	}
	in, err := b.inputsWith(changes)
	isInWorkingTree := func(path string) bool { return files.Origin(path) == "" && files.Path(path) != "" } // the overlay would change it
	if err != nil || in.includesFiles || files.Path(files.Dir) != "" || slices.ContainsFunc(in.paths, isInWorkingTree) {
		return false
	}
	modules := b.tree.moduleFiles(b.tree.goEnv)
	if vendored, err := os.ReadFile(modules["modules.txt"]); err == nil { // the go command reads this file without the overlay
		if other, _ := os.ReadFile(files.Origin(modules["modules.txt"])); !bytes.Equal(vendored, other) {
			return false
		}
	}
	work := modules["go.work"]
	moved := *b.tree
	moved.Dir, moved.workFile = files.Origin(b.tree.Dir), cmp.Or(files.Origin(work), work, "off")
	// The go command selects its toolchain before it reads the overlay.
	if version := moved.runOffline("env", "GOVERSION").stdout; strings.TrimSpace(string(version)) != b.tree.goEnv["GOVERSION"] {
		return false
	}
	if b.editDependencies(replace) != nil {
		return false
	}
	overlay := overlayAtOrigin(files, slices.Concat(in.paths, workspaceModules(work)))
	for path, file := range replace {
		overlay[cmp.Or(files.Origin(path), path)] = file
	}
	atOrigin := *b
	atOrigin.tree = &moved
	_, err = atOrigin.runCompiler(overlay, out)
	return err == nil
}

// needsItsFolder reports whether the tree is a copy whose code asks for the path of its own source file. Such a program may
// read the files beside that path, so its binary is right only in the folder in which it was compiled.
func (b *builder) needsItsFolder() bool {
	if revision.CopyContaining(b.tree.Dir) == nil {
		return false
	}
	call := []byte("runtime.Caller(0)")
	sources, _ := b.sources() // the build reports this error, and a file that cannot be read
	return bytes.Contains(b.binding.text, call) || slices.ContainsFunc(sources, func(path string) bool {
		text, _ := os.ReadFile(path)
		return bytes.Contains(text, call)
	})
}

// overlayAtOrigin returns an overlay that shows some files of a copy in the working tree. In the folders above those files, it
// hides what only the working tree has. Equal files are replaced too, because the user may edit them during the build.
func overlayAtOrigin(files *revision.Copy, paths []string) map[string]string {
	overlay, seen := map[string]string{}, map[string]bool{}
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil || files.Origin(path) == "" {
			continue
		}
		overlay[files.Origin(path)] = path
		for dir := filepath.Dir(path); !seen[dir] && files.Origin(dir) != ""; dir = filepath.Dir(dir) {
			seen[dir] = true
			entries, _ := os.ReadDir(files.Origin(dir)) // the change may have deleted the folder
			for _, entry := range entries {
				own := filepath.Join(dir, entry.Name())
				if _, err := os.Lstat(own); err != nil {
					overlay[files.Origin(own)] = ""
				}
			}
		}
	}
	return overlay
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
