package specs

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A BaseBuild says how to build the base's own version of a suite, for test --base and diff --prove.
type BaseBuild struct {
	// Options are those with which the working tree's suite was built.
	Options launch.Options
	// Files is the copy of the base, and Dir the folder of the package in that copy.
	Files *revision.Copy
	Dir   string
	// Overlay, if not nil, undoes the change in the working tree. The package is then compiled there, where Go's build cache knows
	// the unchanged packages. It still runs in the copy.
	Overlay map[string][]byte
}

// Build returns a suite with the settings of head, the suite of the working tree. It can run until release is called.
func (b BaseBuild) Build(ctx context.Context, head *suite.BuiltSuite) (_ *suite.BuiltSuite, release func(), _ error) {
	if err := b.Files.PrepareForTests(ctx); err != nil {
		return nil, nil, err
	}
	toBase := relocation{from: b.Files.Origin(b.Files.Dir), to: b.Files.Dir}
	o := b.Options
	o.Env = revision.WithoutRepository(o.Env)
	o.Args = toBase.apply(o.Args) // -ldflags may put a path into the binary
	variant := launch.SuiteVariant{Dir: b.Dir}
	if b.Overlay != nil {
		variant = launch.SuiteVariant{Dir: userfile.RealPath(head.Dir), Files: b.Overlay}
	}
	built, release, err := launch.BuildVariant(ctx, head, variant, o)
	if err != nil {
		return nil, nil, errors.New(b.Files.Relative(err.Error()))
	}
	if b.Overlay != nil {
		built.Dir = b.Dir
		built.Module.CompiledIn = built.Module.Dir
		built.Module.Dir = b.Files.Path(built.Module.Dir)
	}
	built.Args = toBase.apply(built.Args)
	built.Env = append(toBase.apply(revision.WithoutRepository(built.Env)), "PWD="+b.Dir)
	return built, release, nil
}

// A relocation leads from the working tree to a copy of the repository. Without it, a test of the base would read the working tree's
// files through a flag or a variable, such as a folder of CRDs.
type relocation struct {
	// from is the root of the working tree, without symbolic links, and to is the root of the copy.
	from, to string
}

// apply rewrites every absolute path into the working tree, wherever it stands in an argument or a variable. It also rewrites the path
// of a file that the copy lacks, because the change may have added that file.
func (r relocation) apply(words []string) []string {
	words = slices.Clone(words)
	for i, word := range words {
		var moved strings.Builder
		for at := 0; at < len(word); {
			replacement, length := r.replaceAt(word, at)
			moved.WriteString(replacement)
			at += length
		}
		words[i] = moved.String()
	}
	return words
}

// pathEnds holds the characters that may follow a path within a word, as in a list of paths or in a command line.
const pathEnds = ":,; \"'"

// replaceAt returns the replacement for some bytes of a word, and their number. Unless a path into the working tree begins at that
// index, it keeps one byte. The path may lead there through a symbolic link, as $PWD often does.
func (r relocation) replaceAt(word string, at int) (replacement string, length int) {
	text := word[at:]
	if !beginsPath(word[:at], text) {
		return text[:1], 1
	}
	for end := 2; end <= len(text); end++ {
		if end < len(text) && !strings.ContainsRune("/"+pathEnds, rune(text[end])) {
			continue
		}
		start := userfile.RealPath(text[:end])
		inside, isInside := below(r.from, start)
		if !isInside {
			continue
		}
		rest := text[end:]
		if i := strings.IndexAny(rest, pathEnds); i >= 0 {
			rest = rest[:i]
		}
		if r.covers(filepath.Join(start, rest)) {
			return filepath.Join(r.to, inside), end
		}
	}
	return text[:1], 1
}

// beginsPath reports whether an absolute path begins between two parts of a word. That of file:///tmp begins at the last slash.
func beginsPath(before, text string) bool {
	if !strings.HasPrefix(text, "/") || strings.HasPrefix(text, "//") {
		return false
	}
	isPartOfName := func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) || strings.ContainsRune("._-~", c) }
	return strings.TrimRightFunc(before, isPartOfName) == before
}

// covers reports whether a path belongs to the working tree. A temporary folder within the working tree holds vmreplay's own files.
func (r relocation) covers(path string) bool {
	temporary := userfile.RealPath(os.TempDir())
	_, holdsTemporaryFolder := below(r.from, temporary)
	if _, isTemporary := below(temporary, path); isTemporary && holdsTemporaryFolder {
		return false
	}
	_, isInside := below(r.from, path)
	return isInside
}

// below returns a path relative to a folder, and reports whether it is that folder or lies within it.
func below(folder, path string) (string, bool) {
	rest, err := filepath.Rel(folder, path)
	return rest, err == nil && filepath.IsLocal(rest)
}
