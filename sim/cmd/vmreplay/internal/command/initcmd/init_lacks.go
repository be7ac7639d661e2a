package initcmd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/buildfiles"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/keyvalue"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// lacks returns a sentence for each kind of thing that a failed run may have needed. The run had the variables env, and the
// copy of the repository in the folder checkout. The sentences are only leads, and decide nothing.
func (s *InitSetup) lacks(ctx context.Context, checkout string, env []string) (sentences []string) {
	add := func(format string, names []string) {
		const most = 8
		if len(names) > most {
			names = append(names[:most:most], fmt.Sprintf("and %d more", len(names)-most))
		}
		if len(names) > 0 {
			sentences = append(sentences, fmt.Sprintf(format, strings.Join(names, ", ")))
		}
	}
	module := filepath.Join(s.root, filepath.Dir(s.GoMod))
	files := goFilesOf(module)
	add("The tests read variables that are not set: %s.", s.unsetVariables(module, files, env))
	add("git ignores files that the code may read, and the command has not created them: %s.", s.ignoredInputs(ctx, checkout, files))
	add("Your submodules are not checked out, although the job will fetch them: %s.", emptySubmodules(ctx, s.root))
	return sentences
}

// goFilesOf returns the Go files of a module, without its end-to-end tests.
func goFilesOf(module string) []string {
	files, _ := source.List(module, func(folder string) bool { return folder == "e2e" || folder == "testdata" }) // an unreadable folder is not compiled either
	return slices.DeleteFunc(files, func(file string) bool { return filepath.Ext(file) != ".go" })
}

// variableRead matches Go code that reads an environment variable. Its group is the variable's name.
var variableRead = regexp.MustCompile(`os\.(?:Getenv|LookupEnv)\("(\w+)"\)`)

// unsetVariables returns the variables that tests and their envtest helpers read, and that neither env nor a wrapped Makefile has.
func (s *InitSetup) unsetVariables(module string, files, env []string) (names []string) {
	var wordsOfMakefile []string
	if len(s.Make.Targets) > 0 {
		wordsOfMakefile = strings.FieldsFunc(buildfiles.ReadMakeRules(module).Text, isOutsideName)
	}
	for _, file := range files {
		text, _ := os.ReadFile(file) // the build reports a file that it cannot read
		if !source.IsTest(file) && !bytes.Contains(text, []byte(libraries.Envtest)) {
			continue
		}
		for _, found := range variableRead.FindAllSubmatch(text, -1) {
			name := string(found[1])
			isInMakefile := slices.Contains(wordsOfMakefile, name)
			if keyvalue.Last(env, name) == "" && !isInMakefile && name != "KUBEBUILDER_ASSETS" { // the simulation needs no servers
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// isOutsideName reports whether a character cannot be part of a variable's name.
func isOutsideName(c rune) bool {
	return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c)
}

// ignoredInputs returns the ignored files and folders of the repository that some Go files may name, and that checkout lacks.
func (s *InitSetup) ignoredInputs(ctx context.Context, checkout string, files []string) []string {
	ignored, _ := listFiles(ctx, s.root, "--others", "--ignored", "--exclude-standard", "--directory") // without git, the copy has all files
	named := source.PathElements{}
	for _, file := range files {
		named.AddFile(file)
	}
	return slices.DeleteFunc(ignored, func(name string) bool {
		folder := filepath.Dir(filepath.Clean(name))
		isInNamedFolder := folder != "." && named[filepath.Base(folder)]
		isNamed := named[filepath.Base(name)] || isInNamedFolder
		return !isNamed || userfile.Exists(filepath.Join(checkout, name))
	})
}

// emptySubmodules returns the submodules of a repository that are not checked out.
func emptySubmodules(ctx context.Context, root string) []string {
	tracked, _ := listFiles(ctx, root, "--cached") // without git, there are no submodules
	return slices.DeleteFunc(tracked, func(name string) bool {
		info, err := os.Lstat(filepath.Join(root, name))
		return err != nil || !info.IsDir() || isRepository(filepath.Join(root, name))
	})
}
