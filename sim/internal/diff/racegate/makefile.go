package racegate

import (
	"slices"
	"strings"
)

// A makeStatement is a rule with its commands, an assignment or a directive of a makefile, without its comments.
type makeStatement struct {
	text string
	// defines holds the words of its targets, or the name of its variable.
	defines []string
	isRule  bool
	// isGlobal reports that it may affect any goal, as an export, an include, a condition or a pattern rule does.
	isGlobal bool
	// isUsed reports that a recipe has taken it.
	isUsed bool
}

func (s *makeStatement) definesAny(words map[string]bool) bool {
	return slices.ContainsFunc(s.defines, func(name string) bool { return words[name] })
}

// isNeededFor reports whether the statement may affect commands that have some words.
func (s *makeStatement) isNeededFor(words map[string]bool) bool {
	return s.isGlobal || s.definesAny(words)
}

// parseMakefile splits a makefile into its statements. The result is not nil.
func parseMakefile(text string) []*makeStatement {
	all := []*makeStatement{}
	isInDefinition := false
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		isCommand := line[0] == '\t' && len(all) > 0
		if isCommand || isInDefinition {
			all[len(all)-1].text += "\n" + strings.TrimSpace(line)
			isInDefinition = isInDefinition && fields[0] != "endef"
			continue
		}
		isInDefinition = fields[0] == "define"
		if fields[0] != ".PHONY:" {
			all = append(all, parseStatement(line))
		}
	}
	return all
}

// parseStatement reads the first line of a statement.
func parseStatement(line string) *makeStatement {
	line, _, _ = strings.Cut(line, " #")
	s := &makeStatement{text: strings.TrimSpace(line)}
	if name, isDefinition := strings.CutPrefix(s.text, "define "); isDefinition {
		s.defines = wordsOf(name)
		return s
	}
	end := strings.IndexAny(s.text, ":=")
	if end < 0 {
		s.isGlobal = true
		return s
	}
	names := s.text[:end]
	s.defines = wordsOf(names)
	s.isRule = !strings.Contains(s.text, "=")
	isWithinCall := strings.Count(names, "(") > strings.Count(names, ")")
	isSpecial := strings.HasPrefix(names, ".") && names == strings.ToUpper(names) // such as .EXPORT_ALL_VARIABLES
	s.isGlobal = isWithinCall || isSpecial || strings.Contains(names, "%") || slices.Contains(s.defines, "export")
	return s
}
