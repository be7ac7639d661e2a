package build

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// UnbuiltChanges says which of some changed files the build leaves out. All paths are absolute.
type UnbuiltChanges struct {
	// Copies holds the file that the build compiles in place of a changed Go file, such as its copy under vendor. A copy that
	// is changed too is not listed.
	Copies map[string]string
	// Folders are those of the other changed Go files whose packages the program does not import.
	Folders []string
	// IsEverything reports that no changed file can affect the build.
	IsEverything bool
}

// Unbuilt examines the files with some names, in the build that has all the changes.
func (o *OperatorBuild) Unbuilt(names []string, all ChangedFiles) (UnbuiltChanges, error) {
	in, err := o.inputsWith(all)
	if err != nil {
		return UnbuiltChanges{}, err
	}
	root := userfile.RealPath(o.Builder.Go.Dir) // the go command may name a folder by another path
	isBuilt := map[string]bool{}
	for _, folder := range in.folders {
		isBuilt[userfile.RealPath(folder)] = true
	}
	unbuilt := UnbuiltChanges{Copies: map[string]string{}}
	others := ChangedFiles{}
	for _, name := range names {
		file := filepath.Join(root, name)
		folder := filepath.Dir(file)
		isCode := filepath.Ext(name) == ".go" && !source.IsTest(name)
		if !isCode || isBuilt[folder] {
			others[name] = all[name]
			continue
		}
		module := source.ModuleOf(folder)
		instead := in.folders[importPathOf(folder, map[string]string{source.ModulePath(module): module})]
		if instead == "" {
			unbuilt.Folders = append(unbuilt.Folders, folder)
			continue
		}
		copied := filepath.Join(userfile.RealPath(instead), filepath.Base(name))
		if !slices.ContainsFunc(names, func(other string) bool { return filepath.Join(root, other) == copied }) {
			unbuilt.Copies[file] = copied
		}
	}
	slices.Sort(unbuilt.Folders)
	unbuilt.Folders = slices.Compact(unbuilt.Folders)
	unbuilt.IsEverything = len(o.withoutUnread(others, in)) == 0
	return unbuilt, nil
}
