package checkout

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// UpstreamSuffix is appended to a patch's file name to get the file with its upstream diff.
const UpstreamSuffix = ".upstream"

// A Patch is one file of a series.
type Patch struct {
	// Name is the file name without its number and extension: "retry-missing-pod" for
	// 0002-retry-missing-pod.diff.
	Name string
	Path string
	text []byte
}

// orderPrefix matches the number that orders a patch's file name.
var orderPrefix = regexp.MustCompile(`^[0-9]+[-_.]`)

// LoadPatches reads the files that match a pattern. It sorts them as a shell does in the C locale,
// which is the order in which one git apply would get them.
func LoadPatches(pattern string) ([]Patch, error) {
	if pattern == "" {
		return nil, nil
	}
	paths, err := filepath.Glob(pattern)
	if err != nil {
		return nil, fmt.Errorf("--patches %s: %w", pattern, err)
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("--patches: no file matches %q", pattern)
	}
	slices.Sort(paths)
	var all []Patch
	first := map[string]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("--patches: %w", err)
		}
		base := filepath.Base(path)
		name := orderPrefix.ReplaceAllString(strings.TrimSuffix(base, filepath.Ext(base)), "")
		if other, taken := first[name]; taken {
			return nil, fmt.Errorf("--patches: %s and %s are both called %q: their names must differ in more than the number", other, path, name)
		}
		first[name] = path
		all = append(all, Patch{Name: name, Path: path, text: text})
	}
	return all, nil
}

// upstreamTrailer matches the line of a patch's message that names the upstream commit.
var upstreamTrailer = regexp.MustCompile(`(?mi)^Upstream-Commit:[ \t]*(\S+)[ \t]*$`)

// diffStart matches the start of a patch's diff, after its message.
var diffStart = regexp.MustCompile(`(?m)^diff --git `)

// Upstream returns the commit in the patch's Upstream-Commit trailer, or "".
func (p Patch) Upstream() string {
	message, _ := p.split()
	if m := upstreamTrailer.FindSubmatch(message); m != nil {
		return string(m[1])
	}
	return ""
}

// signature matches the end of a git format-patch mail: two hyphens and git's version. It cannot
// match diff content, because no line of a diff starts with a digit.
var signature = regexp.MustCompile(`(?:^|\n)-- \n[0-9].*\n*\z`)

func (p Patch) split() (message, diff []byte) { return splitPatch(p.text) }

func splitPatch(text []byte) (message, diff []byte) {
	at := diffStart.FindIndex(text)
	if at == nil {
		return text, nil
	}
	diff = text[at[0]:]
	if end := signature.FindIndex(diff); end != nil {
		diff = diff[:end[0]+1]
	}
	return text[:at[0]], diff
}

// CheckUpstream checks that a patch with an Upstream-Commit trailer equals that commit's diff byte
// for byte, including hunk headers and index lines. It reads that diff from a file next to the
// patch.
func (p Patch) CheckUpstream() error {
	commit := p.Upstream()
	if commit == "" {
		return nil
	}
	text, err := os.ReadFile(p.Path + UpstreamSuffix)
	if err != nil {
		return fmt.Errorf("%s has the trailer Upstream-Commit: %s: expected that commit's diff in %s: %w", p.Path, commit, p.Path+UpstreamSuffix, err)
	}
	_, own := p.split()
	_, upstream := splitPatch(text)
	if bytes.Equal(own, upstream) {
		return nil
	}
	a, b := bytes.SplitAfter(upstream, []byte("\n")), bytes.SplitAfter(own, []byte("\n"))
	for i := range max(len(a), len(b)) {
		if x, y := lineAt(a, i), lineAt(b, i); x != y {
			return fmt.Errorf("%s: it is not the diff of commit %s: line %d of the diff: expected %s, found %s", p.Path, commit, i+1, x, y)
		}
	}
	return nil
}

func lineAt(lines [][]byte, i int) string {
	if i >= len(lines) {
		return "the end"
	}
	return fmt.Sprintf("%q", lines[i])
}
