package buildfiles

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// unknownValue marks a text that depends on a command or on an undefined variable. Discovery runs no command, and a date
// or a commit would make each build differ.
const unknownValue = "$"

const assignmentPattern = `(\w+)(?:=("[^"]*"|'[^']*'|\S*))?`

var (
	// assignment matches NAME or NAME=VALUE, as ARG and ENV list them.
	assignment = regexp.MustCompile(assignmentPattern)
	// buildArgFlag and fileFlag match options of docker build.
	buildArgFlag = regexp.MustCompile(`--build-arg[ =]+["']?` + assignmentPattern)
	fileFlag     = regexp.MustCompile(`\s(?:-f|--file)[ =]+["']?([^\s"']+)`)
	// makeAssignment matches the definition of a variable in a Makefile.
	makeAssignment = regexp.MustCompile(`(?m)^(?:export +)?(\w+)[ \t]*([?:+]*)=([^#\n]*)`)
)

// imageBuildCommand returns the command with which a Dockerfile builds a program, with its variables expanded, or "".
func (b *BuildFiles) imageBuildCommand(program string) string {
	byDepth := func(x, y *dockerfile) int { return repofile.CompareDepth(x.path, y.path) }
	module := b.module()
	for _, d := range slices.SortedFunc(slices.Values(b.dockerfiles), byDepth) {
		if !strings.Contains(d.text, "ldflags") {
			continue
		}
		for _, command := range d.commands(buildArgs(b.makefile, d.path)) {
			if buildLines(command, program, module) != nil {
				return command
			}
		}
	}
	return ""
}

// commands returns the commands of the RUN instructions, with the values of ARG and ENV. args override the defaults of ARG.
func (d *dockerfile) commands(args map[string]string) (all []string) {
	values := map[string]string{}
	expand := func(text string) string {
		return os.Expand(text, func(reference string) string {
			name, fallback, _ := strings.Cut(reference, ":-")
			return cmp.Or(values[name], fallback, unknownValue)
		})
	}
	for instruction, rest := range instructions(d.text) {
		switch instruction {
		case "ARG":
			for _, found := range assignment.FindAllStringSubmatch(rest, -1) {
				name, passed := found[1], args[found[1]]
				fallback := cmp.Or(expand(withoutQuotes(found[2])), values[name])
				if values[name] = cmp.Or(passed, fallback); strings.Contains(passed, unknownValue) {
					values[name] = cmp.Or(fallback, passed)
				}
			}
		case "ENV":
			for _, found := range assignment.FindAllStringSubmatch(rest, -1) {
				values[found[1]] = expand(withoutQuotes(found[2]))
			}
		case "RUN":
			all = append(all, strings.Split(strings.NewReplacer("&&", ";", `\"`, `"`).Replace(expand(rest)), ";")...)
		}
	}
	return all
}

// buildArgs returns the arguments of the first command with which a Makefile builds a Dockerfile and passes any.
func buildArgs(makefile, dockerfile string) map[string]string {
	makefile = strings.ReplaceAll(makefile, "\\\n", " ")
	expand, args := makeExpander(makefile), map[string]string{}
	for line := range strings.Lines(makefile) {
		if !strings.HasPrefix(line, "\t") || len(args) > 0 {
			continue
		}
		command, file := expand(line), "Dockerfile"
		if found := fileFlag.FindStringSubmatch(command); found != nil {
			file = path.Clean(found[1])
		}
		if file != filepath.ToSlash(dockerfile) {
			continue
		}
		for _, found := range buildArgFlag.FindAllStringSubmatch(command, -1) {
			args[found[1]] = withoutQuotes(found[2])
		}
	}
	return args
}

// makeExpander returns a function that expands the variables of a Makefile. The first definition of a variable counts.
func makeExpander(makefile string) func(string) string {
	values := map[string]string{}
	for _, found := range makeAssignment.FindAllStringSubmatch(makefile, -1) {
		if name := found[1]; values[name] == "" || found[2] == "+" {
			values[name] = strings.TrimSpace(values[name] + " " + strings.TrimSpace(found[3]))
		}
	}
	return func(text string) string {
		for range maxVariableDepth {
			text = buildVariable.ReplaceAllStringFunc(text, func(reference string) string {
				return cmp.Or(values[strings.Trim(reference, "$(){}")], reference)
			})
		}
		return text
	}
}

// withoutQuotes removes the quotes around a value, or the one that closes "NAME=VALUE".
func withoutQuotes(value string) string {
	if len(value) > 1 && value[0] == value[len(value)-1] && strings.ContainsAny(value[:1], `"'`) {
		return value[1 : len(value)-1]
	}
	return strings.TrimRight(value, `"'`)
}
