package discover

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Flags are those with which the program of a folder is built.
func (o *Operator) BuildFlags(folder string) []string {
	i := slices.IndexFunc(o.Programs, func(p Program) bool { return p.Dir == folder })
	if i < 0 {
		return nil
	}
	return o.Programs[i].Flags
}

// buildLines are the lines of Dockerfiles and Makefiles that build what is in a folder. ko is told
// by the import path; what stands behind -o is where the program goes.
func buildLines(text, folder, module string) (all []string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		builds := slices.ContainsFunc([]string{"go build", "GO_BUILD", "ko build"}, func(by string) bool { return strings.Contains(line, by) })
		if !builds || strings.Contains(line, "/dev/null") { // which only shows that it compiles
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
	// ofGit is what git is asked within a line: it has tags of its own.
	gitCommand = regexp.MustCompile("\\bgit [^)`;&|]*")
)

// tags are the flag by which the first of some lines that has one chooses files. It may be a
// variable that the same text sets.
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

var (
	// released is the tag of an image that is a version.
	versionTag = regexp.MustCompile(`:(v?\d+\.\d+[\w.+-]*)(?:@|$)`)
	// stamped is a variable that a repository's build sets to its version.
	versionVariable = regexp.MustCompile(`-X[ =]['"]?((?:[\w./-]|\$[({]\w+[)}])+)\.((?i:build|git)?[vV]ersion)=`)
	buildVariable   = regexp.MustCompile(`\$[({]?(\w+)[)}]?`)
)

// stamps are the linker's flags by which a program knows its version, as those of releases do: some
// compare it with that of what they find in a cluster. image is the one that is installed.
func (repo *repository) versionFlags(program, image string) []string {
	version := versionTag.FindStringSubmatch(image)
	if version == nil {
		return nil
	}
	var all strings.Builder
	for _, found := range versionVariable.FindAllStringSubmatch(repo.buildScripts, -1) {
		of := expandBuildVariables(repo.buildScripts, found[1])
		if of == "main" { // which has its import path in a test
			of = path.Join(repo.module(), filepath.ToSlash(program))
		}
		if flag := " -X=" + of + "." + found[2] + "=" + version[1]; !strings.Contains(of, "$") && path.Dir(of) != "." && !strings.Contains(all.String(), flag) {
			all.WriteString(flag)
		}
	}
	if all.Len() == 0 {
		return nil
	}
	return []string{"-ldflags=-s -w" + all.String()}
}

// variables puts in the values of variables that a Makefile or a Dockerfile sets. Of others a
// dollar sign stays.
func expandBuildVariables(text, word string) string {
	return buildVariable.ReplaceAllStringFunc(word, func(variable string) string {
		name := buildVariable.FindStringSubmatch(variable)[1]
		found := regexp.MustCompile(`(?m)^\s*(?:ARG |export )?` + name + `\s*[?:]*=\s*["']?([^\s"']+)`).FindStringSubmatch(text)
		if found == nil {
			return "$"
		}
		return found[1]
	})
}
