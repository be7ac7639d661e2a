package buildfiles

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// buildLines returns the lines of Dockerfiles and Makefiles that build the package in a folder. ko
// names a package by its import path. The argument after -o is the output, not a package.
func buildLines(text, folder, module string) (all []string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		builds := slices.ContainsFunc([]string{"go build", "GO_BUILD", "ko build"}, func(by string) bool { return strings.Contains(line, by) })
		if !builds || strings.Contains(line, "/dev/null") { // a build to /dev/null only checks that the code compiles
			continue
		}
		before := ""
		for word := range strings.FieldsSeq(line) {
			output := before == "-o"
			before, word = word, strings.TrimRight(word, "()\"'`;")
			path := word
			if module != "" {
				path = strings.TrimPrefix(word, module+"/")
			}
			if named := filepath.Clean(strings.TrimSuffix(path, "main.go")); !output && named == folder && (folder != "." || word == "." || strings.HasSuffix(word, "main.go")) {
				all = append(all, line)
				break
			}
		}
	}
	return all
}

var (
	tagsFlag = regexp.MustCompile(`\s--?tags[ =]["']?([^\s"']+)`)
	// gitCommand matches a git command within a line, whose --tags are not build tags.
	gitCommand = regexp.MustCompile("\\bgit [^)`;&|]*")
)

// buildTags returns the -tags flag of the first line that has one. The value may be a variable that
// text defines.
func buildTags(text string, lines []string) []string {
	for _, line := range lines {
		found := tagsFlag.FindStringSubmatch(gitCommand.ReplaceAllString(line, ""))
		if found == nil {
			continue
		}
		if chosen := expandBuildVariables(text, found[1]); !strings.Contains(chosen, "$") {
			return []string{"-tags=" + chosen}
		}
	}
	return nil
}

var buildVariable = regexp.MustCompile(`\$[({]?(\w+)[)}]?`)

// expandBuildVariables replaces the variables in word with the values that text, a Makefile or
// Dockerfile, gives them. An undefined variable becomes "$".
func expandBuildVariables(text, word string) string {
	return buildVariable.ReplaceAllStringFunc(word, func(variable string) string {
		name := buildVariable.FindStringSubmatch(variable)[1]
		found := regexp.MustCompile(`(?m)^\s*(?:ARG |ENV |export )?` + name + `\s*[?:]*=\s*["']?([^\s"']+)`).FindStringSubmatch(text)
		if found == nil {
			return "$"
		}
		return found[1]
	})
}
