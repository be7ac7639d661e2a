package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

const (
	// maxSourceBytes limits the source that a page embeds, before compression, and maxFileBytes that of one file.
	maxSourceBytes = 4 << 20
	maxFileBytes   = 512 << 10
)

// A coverageView is the coverage section of a search's page.
type coverageView struct {
	*overview.PageCoverage
	// Sources are ordered by the number of statements that did not run, the highest first.
	Sources []sourceView
	// Packed holds the lines of the files, which the script draws when a file is opened.
	Packed string
}

type sourceView struct {
	Name string
	overview.Share
	// Problem says why the page lacks the file's source, or is empty.
	Problem string
}

// The values of sourceView.Problem.
const (
	sourceLeftOut = "The source is left out to limit the size of this page. To see it, search with --coverprofile FILE and run go tool cover -html=FILE."
	sourceDiffers = "The source does not match the code that ran. Search again to see its coverage."
)

// A segment is a part of a source line. It is encoded as a pair, to keep the page small.
type segment [2]string

// The states of a segment, which are also CSS classes.
const (
	notCounted = ""
	reached    = "ran"
	notReached = "missed"
)

// newCoverageView embeds the source files until they exceed limit bytes. The files of the blockers come
// first, then those with the most statements that did not run.
func newCoverageView(c *overview.PageCoverage, limit int) (_ *coverageView, err error) {
	v := &coverageView{PageCoverage: c}
	files := slices.Clone(c.Files)
	missed := func(f overview.PageFile) int { s := shareOf(f); return s.Statements - s.Reached }
	slices.SortStableFunc(files, func(a, b overview.PageFile) int { return cmp.Compare(missed(b), missed(a)) })
	v.Sources = make([]sourceView, len(files))
	lines := make([][][]segment, len(files))
	for _, blocking := range []bool{true, false} {
		for i, f := range files {
			if slices.ContainsFunc(c.Blockers, func(b overview.PageBlocker) bool { return b.File == f.Name }) != blocking {
				continue
			}
			v.Sources[i] = sourceView{Name: f.Name, Share: shareOf(f)}
			if len(f.Text) > min(limit, maxFileBytes) {
				v.Sources[i].Problem = sourceLeftOut
			} else if lines[i] = annotate(f.Text, f.Blocks); lines[i] == nil {
				v.Sources[i].Problem = sourceDiffers
			} else {
				limit -= len(f.Text)
			}
		}
	}
	v.Packed, err = compress(lines)
	return v, err
}

// Link returns the URL fragment of a blocker's line, or "" if the page lacks its source.
func (v *coverageView) Link(b overview.PageBlocker) string {
	i := slices.IndexFunc(v.Sources, func(s sourceView) bool { return s.Name == b.File && s.Problem == "" })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf("source-%d-L%d", i, b.Line)
}

func shareOf(f overview.PageFile) (s overview.Share) {
	for _, b := range f.Blocks {
		if s.Statements += b.Statements; b.Reached {
			s.Reached += b.Statements
		}
	}
	return s
}

// annotate splits the lines of a file at the boundaries of its blocks. It returns nil if a block lies outside
// of the text.
func annotate(text string, blocks []overview.PageBlock) (all [][]segment) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	starts := make([]int, len(lines))
	for i := 1; i < len(lines); i++ {
		starts[i] = starts[i-1] + len(lines[i-1]) + 1
	}
	offset := func(line, column int) (int, bool) {
		if line < 1 || line > len(lines) || column < 1 || column > len(lines[line-1])+2 {
			return 0, false
		}
		return min(starts[line-1]+column-1, len(text)), true
	}
	states := make([]string, len(text))
	for _, b := range blocks {
		from, fromOK := offset(b.StartLine, b.StartColumn)
		to, toOK := offset(b.EndLine, b.EndColumn)
		if !fromOK || !toOK {
			return nil
		}
		for i := from; i < to && b.Statements > 0; i++ {
			if states[i] = notReached; b.Reached {
				states[i] = reached
			}
		}
	}
	for i, line := range lines {
		all = append(all, segments(strings.TrimSuffix(line, "\r"), states[starts[i]:]))
	}
	return all
}

// segments splits a line where the state of its bytes changes. Indentation is not counted.
func segments(line string, states []string) []segment {
	all := []segment{}
	from := len(line) - len(strings.TrimLeft(line, " \t"))
	if from > 0 {
		all = append(all, segment{notCounted, line[:from]})
	}
	for i := from + 1; i <= len(line); i++ {
		if i == len(line) || states[i] != states[from] {
			all, from = append(all, segment{states[from], line[from:i]}), i
		}
	}
	return all
}
