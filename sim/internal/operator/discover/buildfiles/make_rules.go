package buildfiles

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// MakeRules are the explicit rules and the variables of a folder's Makefile, and of the files that it includes.
type MakeRules struct {
	// Text is that of the Makefile, with each included file in the place of its include line.
	Text string
	// Expand replaces the variables whose values the files spell out, and keeps the others.
	Expand func(string) string

	rules map[string]*makeRule
}

// ReadMakeRules reads the Makefile of a folder. A folder without one has no rules.
func ReadMakeRules(dir string) *MakeRules {
	var text strings.Builder
	for _, name := range []string{"GNUmakefile", "makefile", "Makefile"} { // make reads the first that exists
		if text.Len() == 0 {
			appendMakefile(&text, dir, filepath.Join(dir, name), map[string]bool{})
		}
	}
	return &MakeRules{Text: text.String(), Expand: makeExpander(text.String()), rules: parseMakefile(text.String()).rules}
}

// includeLine matches a line of a Makefile that includes other files. Its group holds their names, which may be patterns.
var includeLine = regexp.MustCompile(`^ *[-s]?include[ \t]+([^#]*)`)

// appendMakefile appends a file and those that it includes, whose names are relative to dir. seen holds the files already read.
func appendMakefile(text *strings.Builder, dir, file string, seen map[string]bool) {
	content, err := os.ReadFile(file)
	if err != nil || seen[file] { // a rule may generate a missing file
		return
	}
	seen[file] = true
	for line := range strings.Lines(strings.ReplaceAll(string(content), "\\\n", " ") + "\n") {
		found := includeLine.FindStringSubmatch(line)
		if found == nil {
			text.WriteString(line)
			continue
		}
		for pattern := range strings.FieldsSeq(makeExpander(text.String())(found[1])) {
			files, _ := filepath.Glob(filepath.Join(dir, pattern)) // a malformed pattern matches nothing
			for _, included := range files {
				appendMakefile(text, dir, included, seen)
			}
		}
	}
}

// Targets returns the sorted names of all targets, as the files write them.
func (m *MakeRules) Targets() []string { return slices.Sorted(maps.Keys(m.rules)) }

// Rule returns the prerequisites and the recipe lines of a target, with their variables unexpanded.
func (m *MakeRules) Rule(target string) (prerequisites, recipe []string) {
	rule := m.rules[target]
	if rule == nil {
		return nil, nil
	}
	for _, name := range rule.prerequisites {
		prerequisites = append(prerequisites, strings.TrimPrefix(name, ":")) // a rule may have a double colon
	}
	return prerequisites, rule.recipe
}
