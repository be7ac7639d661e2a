package revision

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The tags with which git ls-files -v marks a file that git does not look at: after --assume-unchanged, after
// --skip-worktree, and after both.
const (
	assumedUnchanged = "h"
	skipped          = "S"
	assumedSkipped   = "s"
)

// maxArguments is how many paths one git command gets.
const maxArguments = 200

// hiddenEdits returns the edited files that git status and git diff omit, also those of submodules. The paths are
// relative to the root.
func (r *Repository) hiddenEdits(ctx context.Context) (edited []string, _ error) {
	lines, err := git(ctx, r.Root).list("ls-files", "-v", "--stage", "-z")
	if err != nil {
		return nil, err
	}
	var hidden []entry
	for _, line := range lines {
		head, name, _ := strings.Cut(line, "\t")
		fields, path := strings.Fields(head), filepath.Join(r.Root, name)
		switch tag, e := fields[0], (entry{fields[1], fields[2], name}); {
		case e.mode == modeSubmodule && exists(filepath.Join(path, ".git")):
			inner, err := (&Repository{Root: path}).hiddenEdits(ctx)
			if err != nil {
				return nil, err
			}
			for _, file := range inner {
				edited = append(edited, name+"/"+file)
			}
		case tag != assumedUnchanged && tag != skipped && tag != assumedSkipped:
		case isRegular(path):
			hidden = append(hidden, e)
		case tag == assumedUnchanged || exists(path): // a file that a sparse checkout leaves out is no edit
			edited = append(edited, name)
		}
	}
	differing, err := r.differing(ctx, hidden)
	return append(edited, differing...), err
}

// differing returns the paths of the regular files whose content is not that of their entry.
func (r *Repository) differing(ctx context.Context, entries []entry) (paths []string, _ error) {
	for some := range slices.Chunk(entries, maxArguments) {
		_, run, err := r.withoutFilters(ctx)
		if err != nil {
			return nil, err
		}
		args := []string{"hash-object", "--"}
		for _, e := range some {
			args = append(args, e.path)
		}
		objects, err := run.output(args...)
		if err != nil {
			return nil, err
		}
		for i, object := range strings.Fields(objects) {
			if object != some[i].object {
				paths = append(paths, some[i].path)
			}
		}
	}
	return paths, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
