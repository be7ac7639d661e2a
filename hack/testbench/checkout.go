//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A checkout is a copy of the user's repository.
type checkout struct {
	// root is the top of the copy, and dir is the folder in which the tests start.
	root, dir string
	// own holds the packages in the copy that the tests need, and tested holds the selected packages that have tests.
	own, tested []goPackage
}

// copyCheckout copies the git repository around dir, or else dir itself, to the new folder root. The copy includes ignored
// files, because suites need downloaded CRDs.
func copyCheckout(ctx context.Context, dir, root string) (*checkout, error) {
	source, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	c := &checkout{root: root, dir: root}
	out, err := exec.CommandContext(ctx, "git", "-C", dir, "rev-parse", "--show-toplevel", "--show-prefix").Output()
	if err == nil {
		lines := strings.Split(string(out), "\n")
		source = lines[0]
		c.dir = filepath.Join(root, lines[1])
	}
	if isInside(source, root) {
		return nil, fmt.Errorf("expected a folder for the copy outside %s, found %s: pass another folder to -keep", source, root)
	}
	if err := os.MkdirAll(filepath.Dir(root), 0o755); err != nil {
		return nil, err
	}
	if err := os.Mkdir(root, 0o755); err != nil {
		return nil, fmt.Errorf("expected to create the copy: %w: pass another folder to -keep", err)
	}
	// Unlike os.CopyFS, cp keeps the times. The go command caches nothing about files that have just changed.
	out, err = exec.CommandContext(ctx, "cp", "-a", source+"/.", root).CombinedOutput()
	if err != nil {
		c.remove()
		return nil, fmt.Errorf("copying %s: %w\n%s", source, err, out)
	}
	return c, nil
}

func isInside(folder, path string) bool { return strings.HasPrefix(path+"/", folder+"/") }

func (c *checkout) remove() {
	_ = exec.Command("chmod", "-R", "u+w", c.root).Run() // setup-envtest makes read-only folders; a failure shows below
	if err := os.RemoveAll(c.root); err != nil {
		fmt.Fprintln(os.Stderr, "testbench:", err)
	}
}

func (c *checkout) relative(path string) string { return strings.TrimPrefix(path, c.root+"/") }

// write writes a file of the copy. It follows no link out of the copy, which could lead to the user's files.
func (c *checkout) write(path string, content []byte) error {
	root, err := os.OpenRoot(c.root)
	if err != nil {
		return err
	}
	defer root.Close()
	return root.WriteFile(c.relative(path), content, 0o644)
}
