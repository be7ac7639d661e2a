package revision

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// A Span is the lines First to Last of a file. If lines were only removed there, Last is First-1.
type Span struct{ First, Last int }

func (s Span) String() string {
	if s.First == s.Last {
		return strconv.Itoa(s.First)
	}
	return fmt.Sprintf("%d-%d", s.First, s.Last)
}

// Lines holds spans of lines, by the absolute path of their file.
type Lines map[string][]Span

// Touches reports whether any of the lines first to last of a file is in l, or lines were removed between them.
func (l Lines) Touches(file string, first, last int) bool {
	for _, s := range l[file] {
		if s.First <= last && s.Last >= first {
			return true
		}
	}
	return false
}

// hunk matches the header of a hunk of a unified diff.
var hunk = regexp.MustCompile(`(?m)^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@`)

// changedLines compares the Go files below two folders, apart from tests and vendored code. It returns the
// lines of each that the other lacks.
func changedLines(ctx context.Context, oldDir, newDir string) (removed, added Lines, _ error) {
	removed, added = Lines{}, Lines{}
	seen := map[string]bool{}
	for _, dir := range []string{oldDir, newDir} {
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			name := strings.TrimPrefix(path, dir)
			switch {
			case err != nil:
				return nil //nolint:nilerr // a folder that cannot be read is not compiled either
			case d.IsDir() && path != dir && (d.Name() == "vendor" || d.Name() == "node_modules" || d.Name()[0] == '.'):
				return fs.SkipDir
			case !d.Type().IsRegular() || seen[name] || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
				return nil
			}
			seen[name] = true
			return compareFiles(ctx, oldDir+name, newDir+name, removed, added)
		})
		if err != nil {
			return nil, nil, err
		}
	}
	return removed, added, nil
}

func compareFiles(ctx context.Context, oldFile, newFile string, removed, added Lines) error {
	read := func(path string) (string, []byte) {
		text, err := os.ReadFile(path)
		if err != nil {
			return os.DevNull, nil
		}
		return path, text
	}
	from, before := read(oldFile)
	to, after := read(newFile)
	if bytes.Equal(before, after) {
		return nil
	}
	out, err := Command(ctx, os.TempDir(), "diff", "--no-index", "--no-ext-diff", "--no-textconv", "--no-color", "--text", "--ignore-all-space",
		"--unified=0", "--inter-hunk-context=0", "--", from, to).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 1) { // 1 means that they differ
		return fmt.Errorf("cannot compare %s with its base: %w", newFile, err)
	}
	for _, m := range hunk.FindAllStringSubmatch(string(out), -1) {
		removed[oldFile], added[newFile] = append(removed[oldFile], spanOf(m[1], m[2])), append(added[newFile], spanOf(m[3], m[4]))
	}
	return nil
}

// spanOf converts one range of a hunk's header. An empty range names the line before it.
func spanOf(start, length string) Span {
	first, _ := strconv.Atoi(start)
	n, err := strconv.Atoi(length)
	switch {
	case err != nil: // a length of 1 is left out
		return Span{first, first}
	case n == 0:
		return Span{first + 1, first}
	}
	return Span{first, first + n - 1}
}
