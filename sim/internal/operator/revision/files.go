package revision

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ChangedFiles returns the sorted paths, in the working tree, of the files that differ from the copy or that only one of the two
// has. It compares the contents, because git can be told to overlook an edit. Of the files that git ignores, it includes only
// those that the copy has too.
func (c *Copy) ChangedFiles(ctx context.Context) ([]string, error) {
	if c.changed != nil {
		return c.changed, nil
	}
	listed, err := Command(ctx, c.root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	if err != nil {
		return nil, err
	}
	names := strings.Split(filepath.FromSlash(string(listed)), "\x00")
	err = fs.WalkDir(os.DirFS(c.Dir), ".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, filepath.FromSlash(name))
		return err
	})
	if err != nil {
		return nil, err
	}
	slices.Sort(names)
	c.changed = []string{}
	for _, name := range slices.Compact(names) {
		before, noOldFile := os.ReadFile(filepath.Join(c.Dir, name))
		after, noNewFile := os.ReadFile(filepath.Join(c.root, name))
		if (noOldFile == nil) != (noNewFile == nil) || !bytes.Equal(before, after) {
			c.changed = append(c.changed, filepath.Join(c.root, name))
		}
	}
	return c.changed, nil
}
