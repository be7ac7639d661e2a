package operator

import (
	"bytes"
	"cmp"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Program is a folder with a main function.
type Program struct {
	Dir string
	// Flags are those with which the repository builds it, as far as they choose files.
	Flags []string
	// Why says what speaks for it.
	Why   []string
	likes int
}

// read notes which features a file of Go has, and what it imports if it is of a program.
func (t *tree) read(folder string, text []byte) {
	t.takesGates = t.takesGates || bytes.Contains(text, []byte(`"feature-gates"`))
	for _, found := range gate.FindAllSubmatch(text, -1) {
		t.gates = append(t.gates, string(found[1]))
	}
	if newManager.Match(text) && !slices.Contains(t.managers, folder) {
		t.managers = append(t.managers, folder)
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly)
	if err != nil {
		return // the compiler will say more
	}
	of := t.packages
	if file.Name.Name == "main" {
		of = t.mains
	}
	of[folder] = append(of[folder], "")
	for _, i := range file.Imports {
		if name, err := strconv.Unquote(i.Path.Value); err == nil {
			of[folder] = append(of[folder], name)
		}
	}
}

// newManager is how a package makes a manager for the programs that import it.
var newManager = regexp.MustCompile(`\b(ctrl|controllerruntime|manager)\.New(Manager)?\(`)

// manages says that one of some packages of the module makes a manager, or imports one that does.
func (t *tree) manages(imports []string, module string, steps int) bool {
	return slices.ContainsFunc(imports, func(i string) bool {
		own, isOwn := strings.CutPrefix(i, module+"/")
		return isOwn && (slices.Contains(t.managers, own) || steps > 1 && t.manages(t.packages[own], module, steps-1))
	})
}

// helpers are words in the paths of programs that help to develop an operator.
var helpers = []string{"hack", "test", "e2e", "example", "docs", "tools", "gen", "kubectl", "cli", "plugin"}

// rank orders the programs by how much they look like an operator.
func (t *tree) rank() (all []Program) {
	module := t.module()
	for folder, imports := range t.mains {
		p := Program{Dir: folder}
		has := func(points int, why string, found bool) {
			if found {
				p.likes += points
				p.Why = append(p.Why, why)
			}
		}
		has(5, "makes a manager", slices.ContainsFunc(imports, func(i string) bool {
			return i == "sigs.k8s.io/controller-runtime" || strings.HasSuffix(i, "controller-runtime/pkg/manager")
		}) || t.manages(imports, module, 2))
		has(3, "elects a leader", slices.ContainsFunc(imports, func(i string) bool { return strings.HasSuffix(i, "/leaderelection") }))
		has(2, "runs controllers", slices.ContainsFunc(imports, func(i string) bool {
			return !strings.Contains(i, "controller-runtime") && slices.ContainsFunc(strings.Split(i, "/"), func(part string) bool {
				return strings.HasPrefix(part, "controller") || strings.HasPrefix(part, "reconciler") || part == "operator"
			})
		}))
		lines := buildLines(t.builds, folder, module)
		has(4, "is built for the image", lines != nil)
		p.Flags = tags(t.builds, lines)
		has(2, "stands where kubebuilder puts it", folder == "." || folder == "cmd")
		name, roles := filepath.Base(folder), []string{"manager", "operator", "controller"}
		has(4, "is called so", slices.Contains(append(roles, filepath.Base(t.dir)), name))
		has(1, "is called so at the end", slices.ContainsFunc(roles, func(role string) bool { return strings.HasSuffix(name, "-"+role) }))
		has(5, "has its chart beside it", slices.ContainsFunc(t.charts, func(chart string) bool { return strings.HasPrefix(chart, folder+"/") }))
		has(-9, "is a helper", t.locate(folder).has(helpers...))
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b Program) int {
		return cmp.Or(cmp.Compare(b.likes, a.likes), cmp.Compare(len(words(a.Dir)), len(words(b.Dir))), strings.Compare(a.Dir, b.Dir))
	})
	return all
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
	ofGit = regexp.MustCompile("\\bgit [^)`;&|]*")
)

// tags are the flag by which the first of some lines that has one chooses files. It may be a
// variable that the same text sets.
func tags(text string, lines []string) []string {
	for _, line := range lines {
		found := tagsFlag.FindStringSubmatch(ofGit.ReplaceAllString(line, ""))
		if found == nil {
			continue
		}
		if chosen := variables(text, found[1]); !strings.Contains(chosen, "$") {
			return []string{"-tags=" + chosen}
		}
	}
	return nil
}

// Flags are those with which the program of a folder is built.
func (o *Operator) Flags(folder string) []string {
	i := slices.IndexFunc(o.Programs, func(p Program) bool { return p.Dir == folder })
	if i < 0 {
		return nil
	}
	return o.Programs[i].Flags
}
