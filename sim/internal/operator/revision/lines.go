package revision

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

// Has reports whether any of the lines first to last of a file is in l.
func (l Lines) Has(file string, first, last int) bool {
	return slices.ContainsFunc(l[file], func(s Span) bool { return max(s.First, first) <= min(s.Last, last) })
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
			case !d.Type().IsRegular() && d.Type() != fs.ModeSymlink || seen[name] || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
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

// compareFiles adds the lines in which two Go files differ, other than in layout and comments. A missing file counts as empty.
func compareFiles(ctx context.Context, oldFile, newFile string, removed, added Lines) error {
	before, _ := os.ReadFile(oldFile)
	after, _ := os.ReadFile(newFile)
	if bytes.Equal(before, after) {
		return nil
	}
	temp, err := os.MkdirTemp("", "vmreplay-lines")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	for name, text := range map[string][]byte{"old": before, "new": after} {
		if err := os.WriteFile(filepath.Join(temp, name), withoutLayout(text), 0o600); err != nil {
			return err
		}
	}
	out, err := Command(ctx, temp, "diff", "--no-index", "--no-ext-diff", "--no-textconv", "--no-color", "--text",
		"--ignore-blank-lines", "--unified=0", "--inter-hunk-context=0", "--", "old", "new").Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 1) { // 1 means that they differ
		return fmt.Errorf("cannot compare %s with its base: %w", newFile, err)
	}
	for _, m := range hunk.FindAllStringSubmatch(string(out), -1) {
		removed[oldFile], added[newFile] = append(removed[oldFile], spanOf(m[1], m[2])), append(added[newFile], spanOf(m[3], m[4]))
	}
	return nil
}

// withoutLayout returns the tokens of a Go file, each on its line and followed by one space. The white space within
// a string stays, because the program sees it. Of the comments, only the compiler's directives stay.
func withoutLayout(text []byte) (out []byte) {
	file := token.NewFileSet().AddFile("", -1, len(text))
	var tokens scanner.Scanner
	tokens.Init(file, text, nil, scanner.ScanComments)
	for line := 1; ; {
		pos, kind, literal := tokens.Scan()
		switch {
		case kind == token.EOF && len(out) == 0:
			return nil
		case kind == token.EOF:
			return append(out, '\n')
		case kind == token.SEMICOLON && literal == "\n": // the scanner has inserted it
			continue
		case kind == token.COMMENT && !strings.HasPrefix(literal, "//go:"):
			continue
		case kind == token.STRING: // git must not ignore a blank line within a string
			literal = strings.ReplaceAll(literal, "\n", "\n|")
		}
		for ; line < file.PositionFor(pos, false).Line; line++ {
			out = append(out, '\n')
		}
		out = fmt.Appendf(out, "%s ", cmp.Or(literal, kind.String()))
		line += strings.Count(literal, "\n")
	}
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
