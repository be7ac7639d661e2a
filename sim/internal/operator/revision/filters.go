package revision

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A filter is a program that git runs on a file when it checks it out. None is run for a copy: the repository's
// configuration is not trusted, and Git LFS would download into the repository. This file finds the result of a
// filter elsewhere.

// withoutFilters returns the names of the configured filters, and a runner that runs none of them.
func (r *Repository) withoutFilters(ctx context.Context) (names []string, _ runner, _ error) {
	keys, err := git(ctx, r.Root).list("config", "--list", "--name-only", "-z")
	var settings []string
	for _, key := range keys {
		section := strings.TrimSuffix(key, filepath.Ext(key))
		name, isFilter := strings.CutPrefix(section, "filter.")
		if !isFilter || slices.Contains(names, name) {
			continue
		}
		if strings.Contains(name, "=") { // git -c cannot name it
			return nil, nil, fmt.Errorf("git config: expected the name of a filter without \"=\", found %q: rename it", name)
		}
		names = append(names, name)
		settings = append(settings, "-c", section+".smudge=", "-c", section+".clean=", "-c", section+".process=", "-c", section+".required=false")
	}
	return names, func(args ...string) *exec.Cmd { return Command(ctx, r.Root, slices.Concat(settings, args)...) }, err
}

// takeUnchanged copies the regular files that are not listed in changed from the working tree to dir. An
// unchanged file is then equal in both places, whatever filter or line endings it was checked out with.
// takeUnchanged returns the other regular files of the revision.
func (r *Repository) takeUnchanged(entries []entry, changed []string, dir string) (others []string, _ error) {
	slices.Sort(changed)
	for _, e := range entries {
		if e.mode == modeLink || e.mode == modeSubmodule {
			continue
		}
		if _, isChanged := slices.BinarySearch(changed, e.path); isChanged || !isRegular(filepath.Join(r.Root, e.path)) {
			others = append(others, e.path)
		} else if err := overwrite(filepath.Join(dir, e.path), filepath.Join(r.Root, e.path)); err != nil {
			return nil, err
		}
	}
	return others, nil
}

func isRegular(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}

// overwrite gives a regular file the content of another.
func overwrite(file, from string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	isLink := !isRegular(file) // a link of the same name, where the file system ignores case
	if isLink || haveSameContent(file, from) {
		return nil
	}
	target, err := os.Create(file)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// withFilter returns those of the files whose attributes name one of the filters.
func withFilter(run runner, filters, files []string) (filtered []string, _ error) {
	if len(filters) == 0 || len(files) == 0 {
		return nil, nil
	}
	fields, err := runner(func(args ...string) *exec.Cmd {
		cmd := run(args...)
		cmd.Stdin = strings.NewReader(strings.Join(files, "\x00"))
		return cmd
	}).list("check-attr", "--cached", "--stdin", "-z", "filter")
	for answer := range slices.Chunk(fields, 3) { // the file, the attribute and its value
		if slices.Contains(filters, answer[len(answer)-1]) {
			filtered = append(filtered, answer[0])
		}
	}
	return filtered, err
}

// largeFilePointer matches the text that Git LFS stores in place of a file.
var largeFilePointer = regexp.MustCompile(`^version \S+\noid sha256:([0-9a-f]{64})\n`)

// takeLargeFile replaces a pointer of Git LFS with its content, and reports whether the repository has that.
func (r *Repository) takeLargeFile(ctx context.Context, file string) bool {
	const maxPointer = 1024 // by the specification of Git LFS
	if info, err := os.Stat(file); err != nil || info.Size() > maxPointer {
		return false
	}
	text, _ := os.ReadFile(file) // a file that cannot be read is no pointer
	pointer := largeFilePointer.FindSubmatch(text)
	if pointer == nil {
		return false
	}
	store, err := git(ctx, r.Root).line("rev-parse", "--git-common-dir")
	if !filepath.IsAbs(store) {
		store = filepath.Join(r.Root, store)
	}
	id := string(pointer[1])
	return err == nil && overwrite(file, filepath.Join(store, "lfs", "objects", id[:2], id[2:4], id)) == nil
}
