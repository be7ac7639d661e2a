package racegate

import (
	"bytes"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// A command such as "make test" runs only in the working tree, and the base gets the variables and flags that it has chosen there.
// This file decides whether the command of the base might have chosen other ones.

// changedRecipe returns a changed file that defines what a command does in the folder dir, or "". variables names those that reach
// the tests even if a makefile does not export them by name.
func (c *change) changedRecipe(command []string, dir string, variables []string) string {
	root := c.repository.Root
	line := strings.ReplaceAll(strings.Join(command, " "), root+"/", "/") // a recipe also tries each path from its root
	before := readRecipe(c.base.Dir, c.placeIn(c.base, dir), line, variables)
	after := readRecipe(root, dir, line, variables)
	for _, file := range c.files {
		name := relative(root, file)
		if before.needsWhole(name) || after.needsWhole(name) || !slices.Equal(before.usedIn(name), after.usedIn(name)) {
			return file
		}
	}
	return ""
}

// A recipe is what a command may use of one revision. It follows words and evaluates nothing, so it errs by including too much.
type recipe struct {
	// root is the folder of the revision, and dir the one in which the command starts.
	root, dir string
	words     map[string]bool
	// whole holds the scripts and other files of which any edit counts, and makefiles the statements of each makefile. Their keys
	// are relative to root.
	whole     map[string]bool
	makefiles map[string][]*makeStatement
}

func readRecipe(root, dir, command string, variables []string) *recipe {
	r := &recipe{root: root, dir: dir, words: map[string]bool{}, whole: map[string]bool{}, makefiles: map[string][]*makeStatement{}}
	for _, name := range variables {
		r.words[name] = true
	}
	r.use(command, dir)
	for hasGrown := true; hasGrown; {
		hasGrown = false
		for _, name := range slices.Sorted(maps.Keys(r.makefiles)) {
			for _, s := range r.makefiles[name] {
				if !s.isUsed && s.isNeededFor(r.words) {
					s.isUsed = true
					hasGrown = true
					r.use(s.text, filepath.Dir(filepath.Join(root, name)))
				}
			}
		}
	}
	return r
}

func (r *recipe) needsWhole(name string) bool {
	for ; name != "."; name = filepath.Dir(name) {
		if r.whole[name] {
			return true
		}
	}
	return false
}

// usedIn returns the statements that the command may use of a makefile.
func (r *recipe) usedIn(name string) (texts []string) {
	for _, s := range r.makefiles[name] {
		if s.isUsed {
			texts = append(texts, s.text)
		}
	}
	return texts
}

// use enters the words of some commands that are written in a folder, and the files to which those words lead.
func (r *recipe) use(commands, folder string) {
	words := wordsOf(commands)
	for _, word := range words {
		r.words[word] = true
	}
	workDirs := []string{r.dir, folder}
	for _, word := range words {
		for _, path := range slices.Concat(matchesIn(r.dir, word), matchesIn(folder, word), matchesIn(r.root, word)) {
			if isRegular(path) {
				r.addNamed(path)
			} else { // as in "make -C" or after "cd"
				workDirs = append(workDirs, path)
			}
		}
	}
	slices.Sort(workDirs)
	for _, dir := range slices.Compact(workDirs) {
		entries, _ := os.ReadDir(dir) // the other revision may lack the folder
		for _, entry := range entries {
			if slices.ContainsFunc(words, func(program string) bool { return isDefaultFileOf(program, entry.Name()) }) {
				r.addProgram(filepath.Join(dir, entry.Name()), true)
			}
		}
	}
}

// isDefaultFileOf goes by the custom that make reads a Makefile, task a Taskfile.yml, and so on.
func isDefaultFileOf(program, name string) bool {
	name = strings.TrimPrefix(strings.ToLower(name), "gnu")
	return strings.HasPrefix(name, strings.ToLower(filepath.Base(program))+"file") && filepath.Ext(name) != ".md"
}

// addNamed enters a file whose path a command has. Go code and its dependencies are left out, because the base has its own.
func (r *recipe) addNamed(path string) {
	switch {
	case isGoFile(path), isDependencyFile(path), repofile.IsMarkdown(path):
	case isMakefile(path), filepath.Ext(path) == ".sh", bytes.HasPrefix(startOf(path, 2), []byte("#!")):
		r.addProgram(path, false)
	case isBelow(path, r.root):
		r.whole[relative(r.root, path)] = true
	}
}

// maxProgram is how many bytes of a script or makefile are read.
const maxProgram = 1 << 20

// addProgram enters a file of commands. isDefault reports that no command names the file, so that it may lack a goal too.
func (r *recipe) addProgram(path string, isDefault bool) {
	name := relative(r.root, path)
	if !isBelow(path, r.root) || r.whole[name] || r.makefiles[name] != nil {
		return
	}
	text := string(startOf(path, maxProgram))
	if !isMakefile(path) {
		r.whole[name] = true
		r.use(text, filepath.Dir(path))
		return
	}
	statements := parseMakefile(text)
	r.makefiles[name] = statements
	hasGoal := slices.ContainsFunc(statements, func(s *makeStatement) bool { return s.isRule && s.definesAny(r.words) })
	if isDefault && !hasGoal {
		for _, s := range statements {
			s.isGlobal = true
		}
	}
}

func isMakefile(path string) bool {
	return filepath.Ext(path) == ".mk" || isDefaultFileOf("make", filepath.Base(path))
}

// startOf returns the first bytes of a regular file, or nothing.
func startOf(path string, size int64) []byte {
	if !isRegular(path) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, size)) // the command cannot read the rest either
	return text
}

// wordsOf returns the names, paths and patterns in some commands. It leaves out what is only punctuation, such as a lone star.
func wordsOf(commands string) []string {
	setApart := func(variable string) string { return " " + variable + " " } // "$ROOT/run.sh" has a variable and a path
	commands = os.Expand(strings.ReplaceAll(commands, "$$", "$"), setApart)
	isOfName := func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }
	words := strings.FieldsFunc(commands, func(c rune) bool { return !isOfName(c) && !strings.ContainsRune("_-./*", c) })
	slices.Sort(words)
	return slices.DeleteFunc(slices.Compact(words), func(word string) bool { return !strings.ContainsFunc(word, isOfName) })
}

func namesOfVariables(env []string) (names []string) {
	for _, entry := range env {
		name, _, _ := strings.Cut(entry, "=")
		names = append(names, name)
	}
	return names
}
