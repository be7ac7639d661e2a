package racegate

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Go's build cache knows a package by its folder. A build in a temporary copy of the base would therefore compile the whole module
// again for each change, and all vendored libraries too. So the base is compiled in the folder of the working tree, where an overlay
// undoes the change. It still runs in its copy.

// dependencyFiles decide which libraries a build has. The edits of those libraries go by the files on disk.
var dependencyFiles = append([]string{"go.sum", "modules.txt"}, settingsFiles...)

// filesToUndo returns the files that such an overlay needs for the suite in dir, or nil if the base needs its own folder. reaching is the
// result of filesReaching, and linked holds the suite's folders in the repository.
func (c *change) filesToUndo(dir string, reaching, linked []string) []string {
	choosesLibraries := func(file string) bool {
		isAbove := func(folder string) bool { return isBelow(folder, filepath.Dir(file)) }
		return slices.Contains(dependencyFiles, filepath.Base(file)) && slices.ContainsFunc(linked, isAbove)
	}
	if slices.ContainsFunc(c.files, choosesLibraries) || slices.ContainsFunc(reaching, isVendored) {
		return nil
	}
	isData := func(file string) bool { return filepath.Ext(file) != ".go" }
	if slices.ContainsFunc(reaching, isData) && asksForItsFolder(dir, linked) {
		return nil
	}
	isIrrelevant := func(file string) bool { return isData(file) && !slices.Contains(reaching, file) }
	return slices.DeleteFunc(slices.Clone(c.files), isIrrelevant)
}

// asksForItsFolder reports whether a suite may find data files by the path of a source file, which leads into the working tree.
func asksForItsFolder(dir string, linked []string) bool {
	texts := slices.Collect(maps.Values(testFilesIn(dir)))
	for _, folder := range linked {
		for _, file := range slices.DeleteFunc(source.Package(folder), isVendored) {
			text, _ := os.ReadFile(file) // the suite has just been built from it
			texts = append(texts, text)
		}
	}
	return slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(text, []byte("runtime.Caller(")) })
}

// overlayOf returns the content that some files of the working tree have in a copy, or nil if one of them is no readable file.
func overlayOf(from *revision.Copy, files []string) map[string][]byte {
	overlay := map[string][]byte{}
	for _, file := range files {
		text, err := os.ReadFile(from.Path(file))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil
		}
		overlay[file] = text
	}
	return overlay
}
