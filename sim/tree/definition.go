package tree

import (
	"bytes"
	"cmp"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// foreign are folders of a source tree whose definitions are not its own.
var foreign = []string{".git", "vendor", "testdata", "node_modules"}

// usual are the places in which a tree, or a module in it, has the definitions of its kinds.
var usual = []string{"config/crd", "crds", "charts/*/crds", "deploy", "api"}

// KindFiles are those with definitions in the tree's usual places. A file is left out if a server
// would refuse it, or if it has a kind of one before it, as charts repeat them: a run that lacks a
// kind for that is red, and names the file.
func (t *Tree) KindFiles() (files []string) {
	met := map[schema.GroupKind]bool{}
	isMet := func(r kind.Resource) bool { return met[r.GVK().GroupKind()] }
	for _, place := range t.usualPlaces() {
		for file := range mentioning(place, "") {
			kinds, err := crd.Load(file)
			if err != nil || slices.ContainsFunc(kinds, isMet) {
				continue
			}
			for _, r := range kinds {
				met[r.GVK().GroupKind()] = true
			}
			files = append(files, file)
		}
	}
	return files
}

// usualPlaces are those of the package's module, and then those of the tree.
func (t *Tree) usualPlaces() (all []string) {
	root, _ := filepath.Abs(t.Dir) // what is wrong with a tree is told when it is opened
	for _, dir := range slices.Compact([]string{t.moduleDir(), root}) {
		for _, pattern := range usual {
			found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are well-formed
			for _, place := range found {
				all = append(all, filepath.Join(dir, place))
			}
		}
	}
	return all
}

// Definition finds the file that defines a custom kind, in the tree or in a module that its
// package is built with; or "".
func (s *Subject) Definition(of schema.GroupResource) string {
	return first(s.folders(), func(dir string) string { return Definition(dir, of) })
}

// Declared makes a definition of a custom kind of the same places, of its Go type; or nil.
func (s *Subject) Declared(of schema.GroupResource) map[string]any {
	return discover.CRDFromGoTypes(s.folders(), of)
}

// folders are that of the tree, and those of the modules that its package is built with.
func (s *Subject) folders() []string {
	s.looked.Do(func() {
		t := s.builder.tree
		s.sources = append([]string{t.Dir}, t.modules()...)
	})
	return s.sources
}

// Definitions are the files that define some kinds of other projects, as far as the modules
// have them that the tree's package is built with.
func (t *Tree) Definitions(of []schema.GroupKind) (files []string) {
	modules := t.modules()
	for _, wanted := range of {
		is := func(r *kind.Resource) bool { return r.Group == wanted.Group && r.Kind == wanted.Kind }
		if file := first(modules, func(dir string) string { return find(dir, wanted.Kind, is) }); file != "" {
			files = append(files, file)
		}
	}
	return files
}

func first(folders []string, look func(string) string) string {
	for _, dir := range folders {
		if file := look(dir); file != "" {
			return file
		}
	}
	return ""
}

// modules are the folders of those that the package is built with.
func (t *Tree) modules() []string {
	args := append([]string{"list", "-deps", "-f", "{{with .Module}}{{.Dir}}{{end}}"}, t.buildFlags()...)
	out, err := t.run(append(args, ".")...)
	if err != nil {
		return nil // what cannot be built is told of elsewhere
	}
	all := strings.Fields(string(out))
	slices.Sort(all)
	return slices.Compact(all)
}

// Definition finds the file in a folder. Without a name any kind of the group will do.
func Definition(dir string, of schema.GroupResource) (file string) {
	return find(dir, cmp.Or(of.Resource, of.Group), func(r *kind.Resource) bool {
		return r.Group == of.Group && (of.Resource == "" || r.Plural == of.Resource)
	})
}

// find finds the file with a definition that is meant; word stands in it.
func find(dir, word string, meant func(*kind.Resource) bool) string {
	for file, text := range mentioning(dir, word) {
		if slices.ContainsFunc(crd.Skim(text), func(r kind.Resource) bool { return meant(&r) }) {
			return file
		}
	}
	return ""
}

// mentioning are the manifests below a folder that speak of definitions and have a word, with their texts.
func mentioning(dir, word string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return nil //nolint:nilerr // what cannot be read defines nothing
			case entry.IsDir() && slices.Contains(foreign, entry.Name()):
				return fs.SkipDir
			case entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))):
				return nil
			}
			text, _ := os.ReadFile(name) // as above
			if bytes.Contains(text, []byte("CustomResourceDefinition")) && bytes.Contains(text, []byte(word)) && !yield(name, text) {
				return fs.SkipAll
			}
			return nil
		})
	}
}
