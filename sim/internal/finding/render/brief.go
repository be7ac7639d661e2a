package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// MaxSummaryLines is the most lines that a brief summary has.
const MaxSummaryLines = 20

// A brief summary lists findings in at least minListed and at most maxListed lines. The last of those lines counts the
// findings that are left out.
const (
	minListed = 3
	maxListed = 10
)

// A SectionRole says where a section appears beside a brief summary. The full summary has every section.
type SectionRole int

const (
	// Caveat is the role of a section that limits the verdict. It takes precedence over the list of findings.
	Caveat SectionRole = iota
	// Background is the role of a section that gets a line only if there is room.
	Background
	// Outcome is the role of a section that the command was run for, such as a difference in behaviour. Like a
	// finding, it is printed in full before the summary.
	Outcome
)

// WithRole gives the sections a role, and returns them.
func WithRole(role SectionRole, sections []Section) []Section {
	for i := range sections {
		sections[i].Role = role
	}
	return sections
}

// Shortened renders the section without its details, in at most n lines.
func (s Section) Shortened(l Layout, n int) string {
	width := l.columns() - sectionColumns
	text, label := "", s.Label
	for _, line := range limit(wrap(cmp.Or(s.Brief, s.Text), width, ""), n, width) {
		text += Section{Label: label, Text: line}.String()
		label = ""
	}
	return text
}

// Brief renders the summary in at most MaxSummaryLines lines, and ends it with the first of the next steps. details is
// the place that has the rest. It stays on one line, so that it can be copied.
func (s *Summary) Brief(l Layout, details string) string {
	end := detailsSection(details).String()
	room := MaxSummaryLines - 1 - (textfit.Width(strings.TrimSpace(end))-1)/l.columns()
	next := ""
	if len(s.Next) > 0 {
		next = Section{Label: "next", Text: s.Next[0]}.Shortened(l, 3)
	}
	head := Section{Label: "done", Text: s.Headline()}.Shortened(l, 6)
	room -= strings.Count(head+next, "\n")

	// Each part in turn takes the lines that it wants, as long as there are any.
	sections := s.briefSections()
	texts := make([]string, len(sections))
	take := func(text *string, longer string) {
		if more := strings.Count(longer, "\n") - strings.Count(*text, "\n"); more <= room {
			*text, room = longer, room-more
		}
	}
	grow := func(role SectionRole, n int) {
		for i, section := range sections {
			if section.Role == role {
				take(&texts[i], section.Shortened(l, n))
			}
		}
	}
	list := ""
	take(&list, s.list(l, minListed, false))
	grow(Caveat, 1)
	grow(Caveat, 2)
	for n := minListed; n <= maxListed; n++ {
		take(&list, s.list(l, n, false))
	}
	grow(Background, 1)
	grow(Caveat, 3)
	take(&list, s.list(l, maxListed, true))
	grow(Background, 2)
	return head + list + strings.Join(texts, "") + end + next
}

// detailsSection names the place that has what a calm screen leaves out.
func detailsSection(place string) Section { return Section{Label: "details", Text: verbatim(place)} }

// list renders at most n items about the findings. Each has one line, unless whole is set.
func (s *Summary) list(l Layout, n int, whole bool) (text string) {
	shown := s.Findings
	if len(shown) > n {
		shown = shown[:n-1]
	}
	width := l.columns() - 2
	for i := range shown {
		f := &shown[i]
		lines := []string{f.line(width)}
		if whole {
			lines = f.head(width)
			if affected := f.affected(width - 3); affected != "" { // these may have been found after the finding was printed
				lines = append(lines, "   "+affected)
			}
		}
		text += "  " + strings.Join(lines, "\n  ") + "\n"
	}
	if more := len(s.Findings) - len(shown); more > 0 {
		text += fmt.Sprintf("  and %d more\n", more)
	}
	return text
}

// briefSections returns one section for each label, the caveats first.
func (s *Summary) briefSections() []Section {
	all := slices.Concat(s.Sections, s.Condensed)
	for i := range s.Searches {
		for _, note := range s.Searches[i].BaselineNotes() {
			all = append(all, Section{Label: "baseline", Text: note})
		}
	}
	all = slices.DeleteFunc(all, func(section Section) bool { return section.Role == Outcome })
	slices.SortStableFunc(all, func(a, b Section) int { return cmp.Compare(a.Role, b.Role) })
	return onePerLabel(all)
}

// onePerLabel keeps the first section of each label. If the label has others, the section begins with their number,
// because its end may be cut off.
func onePerLabel(sections []Section) (first []Section) {
	counts := map[string]int{}
	for _, section := range sections {
		if counts[section.Label]++; counts[section.Label] == 1 {
			first = append(first, section)
		}
	}
	for i, section := range first {
		if n := counts[section.Label]; n > 1 {
			first[i].Brief = fmt.Sprintf("(1 of %d) %s", n, cmp.Or(section.Brief, section.Text))
		}
	}
	return first
}
