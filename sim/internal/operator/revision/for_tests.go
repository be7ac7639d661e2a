package revision

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
)

// ofOneRevision names what the go command would take for the dependencies of the copy, although it belongs to the working tree.
var ofOneRevision = []string{"vendor", "go.work", "go.work.sum"}

// PrepareForTests gives the copy what a suite expects of a checkout: a .git folder, and links to the files that git ignores in the
// working tree, such as downloaded tools and CRDs. A second call changes nothing.
func (c *Copy) PrepareForTests(ctx context.Context) error {
	if c.lasting { // there is no repository to ask
		return nil
	}
	ignored, err := git(ctx, c.root).list("ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	if err != nil {
		return err
	}
	for _, name := range ignored {
		link := filepath.Join(c.Dir, name)
		isWanted := !slices.Contains(ofOneRevision, filepath.Base(link)) && exists(filepath.Dir(link))
		if !isWanted || exists(link) {
			continue
		}
		if err := os.Symlink(filepath.Join(c.root, name), link); err != nil {
			return err
		}
	}
	return WriteEmptyRepository(filepath.Join(c.Dir, ".git"))
}

// WriteEmptyRepository writes a .git folder. A test finds the root by it, and its git commands cannot change the user's repository.
func WriteEmptyRepository(dir string) error {
	return cmp.Or(
		os.MkdirAll(filepath.Join(dir, "objects"), 0o755),
		os.MkdirAll(filepath.Join(dir, "refs"), 0o755),
		os.WriteFile(filepath.Join(dir, "HEAD"), []byte("ref: refs/heads/main\n"), 0o644),
	)
}
