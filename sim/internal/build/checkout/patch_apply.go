package checkout

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// A patchedFile is a file of the source tree after the patches are applied.
type patchedFile struct {
	path    string // relative to the root of the source tree
	content []byte
	deleted bool
}

// apply returns the files that the patches change, as a single git apply leaves them. It applies
// the patches to copies in a temporary directory.
func apply(tree string, patches []Patch) ([]patchedFile, error) {
	if len(patches) == 0 {
		return nil, nil
	}
	sandbox, err := newPatchSandbox(tree, patches)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(sandbox.dir)
	if err := sandbox.git(append([]string{"apply", "--"}, sandbox.files...)...); err != nil {
		return nil, err
	}
	return sandbox.changes()
}

// checkSeries checks what a strict build would: each patch applies on top of the previous ones and
// adds no whitespace errors.
func checkSeries(tree string, patches []Patch) error {
	if len(patches) == 0 {
		return nil
	}
	sandbox, err := newPatchSandbox(tree, patches)
	if err != nil {
		return err
	}
	defer os.RemoveAll(sandbox.dir)
	for _, file := range sandbox.files {
		if err := sandbox.git("apply", "--check", "--whitespace=error", "--", file); err != nil {
			if sandbox.git("apply", "--check", "--reverse", "--", file) == nil {
				return fmt.Errorf("%w\nthe tree already has the changes of %s: drop the patch", err, filepath.Base(file))
			}
			return err
		}
		if err := sandbox.git("apply", "--", file); err != nil {
			return err
		}
	}
	return nil
}

// A patchSandbox is a temporary directory with copies of the files that the patches touch.
type patchSandbox struct {
	dir   string
	files []string // absolute paths of the patches
	paths []string // paths that the patches touch, relative to the source tree
}

func newPatchSandbox(tree string, patches []Patch) (*patchSandbox, error) {
	dir, err := os.MkdirTemp("", "vmreplay-patch-")
	if err != nil {
		return nil, err
	}
	s := &patchSandbox{dir: dir}
	if err := s.fill(tree, patches); err != nil {
		os.RemoveAll(dir)
		return nil, err
	}
	return s, nil
}

func (s *patchSandbox) fill(tree string, patches []Patch) error {
	for _, p := range patches {
		file, err := filepath.Abs(p.Path)
		if err != nil {
			return err
		}
		s.files = append(s.files, file)
		touched, err := touchedPaths(p)
		if err != nil {
			return err
		}
		s.paths = append(s.paths, touched...)
	}
	slices.Sort(s.paths)
	s.paths = slices.Compact(s.paths)
	for _, path := range s.paths {
		if err := copyFile(filepath.Join(tree, path), filepath.Join(s.dir, path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return os.WriteFile(to, content, info.Mode().Perm()|0o200)
}

// renameSource matches the lines of a patch that name the source of a rename or copy.
var renameSource = regexp.MustCompile(`(?m)^(?:rename|copy) from (.+)$`)

// touchedPaths returns the files that a patch reads or writes.
func touchedPaths(p Patch) ([]string, error) {
	var out, stderr bytes.Buffer
	cmd := exec.Command("git", "apply", "--numstat", "-z", "-")
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = gitEnv("/"), bytes.NewReader(p.text), &out, &stderr
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%s is not a patch that git can read:\n%s", p.Path, gocmd.FirstLines(stderr.String(), err))
	}
	var paths []string
	for line := range strings.SplitSeq(out.String(), "\x00") {
		if _, rest, ok := strings.Cut(line, "\t"); ok {
			_, path, _ := strings.Cut(rest, "\t")
			paths = append(paths, path)
		}
	}
	for _, m := range renameSource.FindAllSubmatch(p.text, -1) {
		paths = append(paths, string(m[1]))
	}
	for _, path := range paths {
		if !filepath.IsLocal(path) {
			return nil, fmt.Errorf("%s: the patch changes %q, which is outside the tree", p.Path, path)
		}
	}
	return paths, nil
}

// gitEnv returns an environment in which git finds no repository above ceiling; inside a
// repository, git apply would resolve paths against its root. It also hides the user's git
// configuration: with apply.ignoreWhitespace, a patch could apply here but fail where the series is
// used.
func gitEnv(ceiling string) []string {
	return append(os.Environ(), "GIT_CEILING_DIRECTORIES="+ceiling, "GIT_DIR=/nonexistent", "LC_ALL=C",
		"GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_SYSTEM="+os.DevNull, "GIT_CONFIG_COUNT=0")
}

func (s *patchSandbox) git(args ...string) error {
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Env = s.dir, gitEnv(filepath.Dir(s.dir))
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("git %s:\n%s", strings.Join(displayArgs(args), " "), gocmd.FirstLines(string(out), err))
	}
	return nil
}

// displayArgs shortens git's arguments for an error message: patches appear by their base name.
func displayArgs(args []string) []string {
	var all []string
	for _, a := range args {
		if a != "--" {
			all = append(all, filepath.Base(a))
		}
	}
	return all
}

func (s *patchSandbox) changes() ([]patchedFile, error) {
	var all []patchedFile
	for _, path := range s.paths {
		content, err := os.ReadFile(filepath.Join(s.dir, path))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		all = append(all, patchedFile{path: path, content: content, deleted: err != nil})
	}
	return all, nil
}
