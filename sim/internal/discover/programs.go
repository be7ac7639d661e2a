package discover

import (
	"bytes"
	"cmp"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A Program is a folder with a main function.
type Program struct {
	Dir string
	// Flags are those with which the repository builds it, as far as they choose files.
	Flags []string
	// Why says what speaks for it.
	Why   []string
	score int
}

// read notes which features a file of Go has, and what it imports if it is of a program.
func (repo *repository) addGoFile(folder string, text []byte) {
	repo.hasGatesFlag = repo.hasGatesFlag || bytes.Contains(text, []byte(`"feature-gates"`))
	for _, found := range featureDeclaration.FindAllSubmatch(text, -1) {
		repo.featureGates = append(repo.featureGates, string(found[1]))
	}
	if newManager.Match(text) && !slices.Contains(repo.managers, folder) {
		repo.managers = append(repo.managers, folder)
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly)
	if err != nil {
		return // the compiler will say more
	}
	of := repo.packages
	if file.Name.Name == "main" {
		of = repo.mains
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
func (repo *repository) createsManager(imports []string, module string, steps int) bool {
	return slices.ContainsFunc(imports, func(i string) bool {
		own, isOwn := strings.CutPrefix(i, module+"/")
		return isOwn && (slices.Contains(repo.managers, own) || steps > 1 && repo.createsManager(repo.packages[own], module, steps-1))
	})
}

// helpers are words in the paths of programs that help to develop an operator.
var toolWords = []string{"hack", "test", "e2e", "example", "docs", "tools", "gen", "kubectl", "cli", "plugin"}

// rank orders the programs by how much they look like an operator.
func (repo *repository) rankPrograms() (all []Program) {
	module := repo.module()
	for folder, imports := range repo.mains {
		p := Program{Dir: folder}
		has := func(points int, why string, found bool) {
			if found {
				p.score += points
				p.Why = append(p.Why, why)
			}
		}
		has(5, "makes a manager", slices.ContainsFunc(imports, func(i string) bool {
			return i == "sigs.k8s.io/controller-runtime" || strings.HasSuffix(i, "controller-runtime/pkg/manager")
		}) || repo.createsManager(imports, module, 2))
		has(3, "elects a leader", slices.ContainsFunc(imports, func(i string) bool { return strings.HasSuffix(i, "/leaderelection") }))
		has(2, "runs controllers", slices.ContainsFunc(imports, func(i string) bool {
			return !strings.Contains(i, "controller-runtime") && slices.ContainsFunc(strings.Split(i, "/"), func(part string) bool {
				return strings.HasPrefix(part, "controller") || strings.HasPrefix(part, "reconciler") || part == "operator"
			})
		}))
		lines := buildLines(repo.buildScripts, folder, module)
		has(4, "is built for the image", lines != nil)
		p.Flags = buildTags(repo.buildScripts, lines)
		has(2, "stands where kubebuilder puts it", folder == "." || folder == "cmd")
		name, roles := filepath.Base(folder), []string{"manager", "operator", "controller"}
		has(4, "is called so", slices.Contains(append(roles, filepath.Base(repo.dir)), name))
		has(1, "is called so at the end", slices.ContainsFunc(roles, func(role string) bool { return strings.HasSuffix(name, "-"+role) }))
		has(5, "has its chart beside it", slices.ContainsFunc(repo.charts, func(chart string) bool { return strings.HasPrefix(chart, folder+"/") }))
		has(-9, "is a helper", repo.locate(folder).has(toolWords...))
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b Program) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(words(a.Dir)), len(words(b.Dir))), strings.Compare(a.Dir, b.Dir))
	})
	return all
}

// prefer puts a program before the others.
func (o *Operator) prefer(i int) {
	chosen := o.Programs[i]
	o.Programs = slices.Insert(slices.Delete(o.Programs, i, i+1), 0, chosen)
}

func (o *Operator) programDirs() string {
	var all []string
	for _, p := range o.Programs {
		all = append(all, p.Dir)
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// started is which program a container calls by its name, or -1.
func (o *Operator) programStartedBy(c *corev1.Container) int {
	command := withoutInit(c.Command)
	return slices.IndexFunc(o.Programs, func(p Program) bool {
		return len(command) > 0 && filepath.Base(p.Dir) == path.Base(command[0]) && p.score >= 0
	})
}
