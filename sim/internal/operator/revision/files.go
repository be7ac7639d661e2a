package revision

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ChangedFiles returns the sorted paths, in the working tree, of the files and links that differ from the copy or that only one of
// the two has, also within submodules. It compares the contents, because git can be told to overlook an edit. Of the files that git
// ignores, it includes only those that the copy has too. A repository within the working tree stands for its files where those
// cannot be compared.
func (c *Copy) ChangedFiles(ctx context.Context) ([]string, error) {
	if c.changed != nil {
		return c.changed, nil
	}
	c.compared = map[string]bool{}
	changed, err := c.listWorkingTree(ctx, "")
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(os.DirFS(c.Dir), ".", func(name string, _ fs.DirEntry, err error) error {
		c.compared[filepath.Join(c.root, name)] = true
		return err
	})
	if err != nil {
		return nil, err
	}
	trustsModes, _ := git(ctx, c.root).line("config", "--type=bool", "core.fileMode") // git fails if the setting is absent
	c.ignoresModes = trustsModes == "false"
	changed = append(changed, slices.DeleteFunc(slices.Collect(maps.Keys(c.compared)), func(file string) bool { return !c.Differs(file) })...)
	slices.Sort(changed)
	c.changed = append([]string{}, slices.Compact(changed)...)
	return c.changed, nil
}

// listWorkingTree adds to c.compared the files that git does not ignore in the repository or submodule in the folder below. It
// returns the changed repositories whose files cannot be compared: untracked ones, and submodules that are not checked out.
func (c *Copy) listWorkingTree(ctx context.Context, below string) (opaque []string, _ error) {
	dir := filepath.Join(c.root, below)
	tracked, err := git(ctx, dir).list("ls-files", "-z", "--stage")
	if err != nil {
		return nil, err
	}
	for _, line := range tracked {
		head, name, _ := strings.Cut(line, "\t")
		fields := strings.Fields(head)
		path := filepath.Join(dir, name)
		c.compared[path] = true
		switch {
		case fields[0] != modeSubmodule:
		case exists(filepath.Join(path, ".git")):
			inner, err := c.listWorkingTree(ctx, filepath.Join(below, name))
			if err != nil {
				return nil, err
			}
			opaque = append(opaque, inner...)
		case fields[1] != c.submodules[filepath.Join(below, name)]:
			opaque = append(opaque, path)
		}
	}
	untracked, err := git(ctx, dir).list("ls-files", "-z", "--others", "--exclude-standard")
	for _, name := range untracked {
		c.compared[filepath.Join(dir, name)] = true
		if strings.HasSuffix(name, "/") {
			opaque = append(opaque, filepath.Join(dir, name))
		}
	}
	return opaque, err
}

// Ignores reports whether a file or link lies in the working tree, and no revision has a version of it, because git ignores it.
// It must follow ChangedFiles.
func (c *Copy) Ignores(file string) bool {
	_, isOwn := c.nameOf(file)
	return isOwn && !c.compared[file]
}

// nameOf returns a path relative to the working tree. isOwn is false for a path outside it, and for git's own files.
func (c *Copy) nameOf(file string) (name string, isOwn bool) {
	name, err := filepath.Rel(c.root, file)
	isOfGit := slices.Contains(strings.Split(filepath.ToSlash(name), "/"), ".git")
	return name, err == nil && filepath.IsLocal(name) && !isOfGit
}

// Differs reports whether a path of the working tree is now another file or link than in the copy. A folder that takes the place of
// nothing, or of another folder, differs only by its files.
func (c *Copy) Differs(file string) bool {
	name, isOwn := c.nameOf(file)
	if !isOwn {
		return false
	}
	inCopy := filepath.Join(c.Dir, name)
	before, noOld := os.Lstat(inCopy)
	after, noNew := os.Lstat(file)
	switch {
	case noOld != nil:
		return noNew == nil && !after.IsDir()
	case noNew != nil:
		return !before.IsDir()
	case before.Mode().Type() == fs.ModeSymlink:
		return linkDiffers(inCopy, file)
	case before.Mode().Type() != after.Mode().Type():
		return true
	case before.IsDir():
		return false
	}
	const executable = 0o100 // the only permission that git stores
	hasOtherMode := !c.ignoresModes && (before.Mode()^after.Mode())&executable != 0
	return hasOtherMode || !haveSameContent(inCopy, file)
}

// linkDiffers compares a link of the copy with a path of the working tree. A link to a changed file differs too, because the compiler
// knows that file by the name of the link.
func linkDiffers(link, file string) bool {
	before, _ := os.Readlink(link) // the caller has seen the link
	after, _ := os.Readlink(file)  // "" for any other file
	if before == file {            // PrepareForTests has made the link
		return false
	}
	behind, err := os.Stat(link)
	leadsToFile := err == nil && behind.Mode().IsRegular()
	if before == after && leadsToFile {
		return !haveSameContent(link, file)
	}
	return before != after
}

// haveSameContent compares two files in constant memory. It is false unless both are regular files that can be read.
func haveSameContent(a, b string) bool {
	var sizes []int64
	for _, path := range []string{a, b} {
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() {
			return false
		}
		sizes = append(sizes, info.Size())
	}
	if sizes[0] != sizes[1] {
		return false
	}
	first, err := os.Open(a)
	if err != nil {
		return false
	}
	defer first.Close()
	second, err := os.Open(b)
	if err != nil {
		return false
	}
	defer second.Close()
	return areEqualStreams(first, second, sizes[0])
}

// areEqualStreams compares the first size bytes of two readers.
func areEqualStreams(a, b io.Reader, size int64) bool {
	const maxChunk = 256 << 10
	ofA := make([]byte, min(size, maxChunk))
	ofB := make([]byte, len(ofA))
	for ; size > 0; size -= maxChunk {
		n := min(size, maxChunk)
		_, errA := io.ReadFull(a, ofA[:n])
		_, errB := io.ReadFull(b, ofB[:n])
		if errors.Join(errA, errB) != nil || !bytes.Equal(ofA[:n], ofB[:n]) {
			return false
		}
	}
	return true
}
