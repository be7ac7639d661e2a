package tree

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/tree/operator"
)

// foreign are folders of a source tree whose definitions are not its own.
var foreign = []string{".git", "vendor", "testdata", "node_modules"}

// Definition finds the file that defines a custom kind, in the tree or in a module that its
// package is built with; or "".
func (s *Subject) Definition(of schema.GroupResource) string {
	return first(s.folders(), func(dir string) string { return Definition(dir, of) })
}

// Declared makes a definition of a custom kind of the same places, of its Go type; or nil.
func (s *Subject) Declared(of schema.GroupResource) map[string]any {
	return operator.Declared(s.folders(), of)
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
func find(dir, word string, meant func(*kind.Resource) bool) (file string) {
	look := func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil //nolint:nilerr // what cannot be read defines nothing
		case entry.IsDir() && slices.Contains(foreign, entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || filepath.Ext(name) != ".yaml" && filepath.Ext(name) != ".yml":
			return nil
		}
		if defines(name, word, meant) {
			file = name
			return fs.SkipAll
		}
		return nil
	}
	_ = filepath.WalkDir(dir, look) // look takes all errors
	return file
}

func defines(file, word string, meant func(*kind.Resource) bool) bool {
	text, err := os.ReadFile(file)
	if err != nil || !bytes.Contains(text, []byte("CustomResourceDefinition")) || !bytes.Contains(text, []byte(word)) {
		return false
	}
	return slices.ContainsFunc(crd.Skim(text), func(r kind.Resource) bool { return meant(&r) })
}
