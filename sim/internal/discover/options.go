package discover

import (
	"cmp"
	"go/build"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/story/nearest"
)

// A Choice is what is known of an operator before it is looked for.
type Options struct {
	Main       string   // the folder of the program
	Deployment string   // that runs it; it may be a StatefulSet
	Args       []string // that it gets besides those of its installation
	Kinds      []string // of its examples; none for all
}

// Of gives the repository that a folder is, or of which it has a program: that of its module. The
// program is chosen then, unless another one is.
func (c *Options) Resolve(folder string) string {
	p, err := build.ImportDir(folder, 0)
	if err != nil || p.Name != "main" || c.Main != "" {
		return folder
	}
	root := ModuleOf(folder)
	here, err := filepath.Abs(folder)
	if err != nil || root == "" || root == here {
		return folder
	}
	c.Main, _ = filepath.Rel(root, here) // it is above
	return root
}

// ModuleOf is the nearest folder with a go.mod, from a folder upwards, or "".
func ModuleOf(folder string) string {
	start, err := filepath.Abs(folder)
	for dir := start; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// look reads a folder, or all of its repository if it is a module that defines and installs nothing: what
// belongs to it lies beside it then. Its program is chosen in that case.
func (c *Options) scan(folder string) (*repository, error) {
	repo, err := scanRepository(folder)
	if err != nil || len(repo.mains) == 0 || len(repo.charts)+len(repo.kustomizations) > 0 || slices.ContainsFunc(repo.objects, func(o Object) bool { return o.GetKind() == crdKind }) {
		return repo, err
	}
	file, _ := git(folder, "ls-files", "--full-name", "go.mod") // nothing where there is no repository
	module := filepath.Dir(filepath.FromSlash(strings.TrimSpace(string(file))))
	here, err := filepath.Abs(folder)
	root := strings.TrimSuffix(here, string(filepath.Separator)+module)
	if err != nil || module == "." || ModuleOf(root) != "" {
		return repo, err
	}
	c.Main = filepath.Join(module, cmp.Or(c.Main, repo.rankPrograms()[0].Dir))
	return scanRepository(root)
}

// only leaves out the examples of other kinds, if some are chosen.
func (o *Operator) selectKinds(chosen []string) error {
	var kinds []string
	for _, s := range o.Samples {
		kinds = append(kinds, s.GetKind())
	}
	is := func(kind string) func(string) bool {
		return func(other string) bool { return strings.EqualFold(kind, other) }
	}
	for _, kind := range chosen {
		if !slices.ContainsFunc(kinds, is(kind)) {
			return nearest.Unknown("--kind: the repository has no example of a", kind, kinds)
		}
	}
	if len(chosen) > 0 {
		o.Samples = slices.DeleteFunc(o.Samples, func(s Sample) bool { return !slices.ContainsFunc(chosen, is(s.GetKind())) })
	}
	return nil
}
