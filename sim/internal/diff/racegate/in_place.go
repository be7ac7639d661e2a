package racegate

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Go's build cache knows a package by its folder. A build in a temporary copy of the base would therefore compile the whole module
// again for each change, and all vendored libraries too. So the base is compiled in the folder of the working tree, where an overlay
// undoes the change. It still runs in its copy.

// dependencyFiles decide which libraries a build has. The edits of those libraries go by the files on disk.
var dependencyFiles = append([]string{"go.sum", "modules.txt"}, settingsFiles...)

// An inPlaceBuild holds what decides whether the base of one suite can be compiled in that way. Its paths are absolute.
type inPlaceBuild struct {
	*change
	// dir and module are the folders of the suite and of its module.
	dir, module string
	// reaching is the result of filesReaching, and linked holds the suite's folders as go list prints them.
	reaching, linked []string
}

// filesToUndo returns the files that the overlay needs, or nil if the base needs a folder of its own.
func (b inPlaceBuild) filesToUndo() []string {
	if b.changesLibraries() || b.escapesOverlay() || b.mayReadNewData() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(b.files), isDependencyFile)
}

func isDependencyFile(file string) bool { return slices.Contains(dependencyFiles, filepath.Base(file)) }

// changesLibraries includes a vendor folder that git ignores, because its content belongs to the working tree.
func (b inPlaceBuild) changesLibraries() bool {
	own := b.ownFolders(b.linked)
	choosesLibraries := func(file string) bool {
		isAbove := func(folder string) bool { return isBelow(folder, filepath.Dir(file)) }
		return isDependencyFile(file) && slices.ContainsFunc(own, isAbove)
	}
	isOnlyInWorkingTree := func(folder string) bool { return isVendored(folder) && !userfile.Exists(b.placeIn(b.base, folder)) }
	return slices.ContainsFunc(b.files, choosesLibraries) || slices.ContainsFunc(b.reaching, isVendored) || slices.ContainsFunc(own, isOnlyInWorkingTree)
}

// escapesOverlay reports changed code that is seen under another path: the compiler opens a linked folder by the name of the link,
// and a frame outside the module keeps the path of the working tree.
func (b inPlaceBuild) escapesOverlay() bool {
	isLink := func(folder string) bool {
		resolved := userfile.RealPath(folder)
		return folder != "" && resolved != folder && isBelow(resolved, b.repository.Root)
	}
	isOutside := func(file string) bool { return isGoFile(file) && !isBelow(file, b.module) }
	return slices.ContainsFunc(b.linked, isLink) || slices.ContainsFunc(b.reaching, isOutside)
}

// mayReadNewData reports whether the suite may find a changed data file by the path of a source file, which leads into the working tree.
func (b inPlaceBuild) mayReadNewData() bool {
	isData := func(file string) bool { return !isGoFile(file) || isBelow(file, filepath.Join(b.dir, "testdata")) }
	if !slices.ContainsFunc(b.reaching, isData) {
		return false
	}
	var sources []string
	for name := range testFilesIn(b.dir) {
		sources = append(sources, filepath.Join(b.dir, name))
	}
	for _, folder := range b.ownFolders(b.linked) {
		sources = append(sources, source.Package(folder)...)
	}
	for _, file := range b.files {
		sources = append(sources, b.placeIn(b.base, file))
	}
	return slices.ContainsFunc(sources, asksForItsPath)
}

func asksForItsPath(file string) bool {
	if !isGoFile(file) || isVendored(file) {
		return false
	}
	text, _ := os.ReadFile(file) // the base lacks the files that the change adds
	return bytes.Contains(text, []byte("runtime.Caller("))
}

func isGoFile(file string) bool { return filepath.Ext(file) == ".go" }

// placeIn is like revision.Copy.Path, but does not follow a link of the working tree.
func (c *change) placeIn(files *revision.Copy, file string) string {
	return filepath.Join(files.Dir, relative(c.repository.Root, file))
}

// overlayOf returns the content that some files of the working tree have in a copy, or nil if one of them is no readable file.
func (c *change) overlayOf(from *revision.Copy, files []string) map[string][]byte {
	overlay := map[string][]byte{}
	for _, file := range files {
		text, err := os.ReadFile(c.placeIn(from, file))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil
		}
		overlay[file] = text
	}
	return overlay
}
