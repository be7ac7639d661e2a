package checkout

import (
	"bytes"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// skippedDirs are the directories of a source tree whose CRDs are not its own.
var skippedDirs = []string{".git", "vendor", "testdata", "node_modules"}

// crdDirPatterns are the usual locations of CRDs in a source tree or module.
var crdDirPatterns = []string{"config/crd", "crds", "charts/*/crds", "deploy", "api"}

// KindFiles returns the CRD files in the tree's usual locations. It skips a file that an API server
// would reject, and one that repeats a kind of an earlier file, as charts do. A run that then lacks
// a kind fails and names the file.
func (t *Tree) KindFiles() (files []string) {
	seen := map[schema.GroupKind]bool{}
	isSeen := func(r kind.Resource) bool { return seen[r.GVK().GroupKind()] }
	for _, place := range t.crdDirs() {
		for file := range crdFiles(place, "") {
			kinds, err := crd.Load(file)
			if err != nil || slices.ContainsFunc(kinds, isSeen) {
				continue
			}
			for _, r := range kinds {
				seen[r.GVK().GroupKind()] = true
			}
			files = append(files, file)
		}
	}
	return files
}

// crdDirs returns the usual CRD locations that exist, first in the package's module and then at the
// root of the source tree.
func (t *Tree) crdDirs() (all []string) {
	root, _ := filepath.Abs(t.Dir) // Open reports an invalid directory
	for _, dir := range slices.Compact([]string{t.moduleDir(), root}) {
		for _, pattern := range crdDirPatterns {
			found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
			for _, place := range found {
				all = append(all, filepath.Join(dir, place))
			}
		}
	}
	return all
}

// Definition returns the file with a resource's CRD, from the tree or from a module that its
// package depends on. It returns "" if there is none.
func (s *Subject) Definition(of schema.GroupResource) string {
	return firstMatch(s.searchDirs(), func(dir string) string { return Definition(dir, of) })
}

// Declared generates a resource's CRD from its Go type, which it looks for in the same places as
// Definition. It returns nil if there is none.
func (s *Subject) Declared(of schema.GroupResource) map[string]any {
	return gocode.CRDFromGoTypes(s.searchDirs(), of)
}

// searchDirs returns the source tree's directory and those of the modules that its package depends
// on.
func (s *Subject) searchDirs() []string {
	s.sourcesOnce.Do(func() {
		if s.binaries == nil {
			s.sources = append([]string{s.tree.Dir}, s.tree.bundledModules()...)
		} else {
			s.sources = append([]string{s.tree.Dir}, modulesOf(s.binaries.Builder.Go)...)
		}
	})
	return s.sources
}

// Definitions returns the CRD files for kinds of other projects, as far as the modules that the
// tree's package depends on contain them.
func (t *Tree) Definitions(of []schema.GroupKind) (files []string) {
	modules := t.modules()
	for _, wanted := range of {
		is := func(r *kind.Resource) bool { return r.Group == wanted.Group && r.Kind == wanted.Kind }
		if file := firstMatch(modules, func(dir string) string { return findCRD(dir, wanted.Kind, is) }); file != "" {
			files = append(files, file)
		}
	}
	return files
}

func firstMatch(folders []string, look func(string) string) string {
	for _, dir := range folders {
		if file := look(dir); file != "" {
			return file
		}
	}
	return ""
}

// modules returns the directories of the modules that the package depends on.
func (t *Tree) modules() []string {
	if t.isBundled() {
		return t.bundledModules()
	}
	own := *t // goTool would make the caller's paths absolute
	tool, err := own.goTool("")
	if err != nil {
		return nil // the build reports this error
	}
	return modulesOf(tool)
}

func modulesOf(tool *gocmd.GoTool) []string {
	packages, _ := tool.ListPackages(nil, nil) // the build reports this error
	var all []string
	for i := range packages {
		if m := packages[i].Module; m != nil && m.Dir != "" { // a vendored module has no folder
			all = append(all, m.Dir)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Definition returns the file below dir with a resource's CRD. If of.Resource is empty, any kind of
// the group matches. A name that was guessed from the kind matches too, whatever plural the CRD has.
func Definition(dir string, of schema.GroupResource) (file string) {
	return findCRD(dir, of.Group, func(r *kind.Resource) bool {
		return r.Group == of.Group && (of.Resource == "" || r.Plural == of.Resource || gocode.IsResourceOf(of.Resource, r.Kind))
	})
}

// findCRD returns the first file below dir that contains word and has a CRD for which match returns
// true.
func findCRD(dir, word string, match func(*kind.Resource) bool) string {
	for file, text := range crdFiles(dir, word) {
		if slices.ContainsFunc(crd.Skim(text), func(r kind.Resource) bool { return match(&r) }) {
			return file
		}
	}
	return ""
}

// crdFiles yields the path and contents of each manifest below dir that contains
// "CustomResourceDefinition" and word.
func crdFiles(dir, word string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		_ = userfile.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return nil //nolint:nilerr // skip unreadable entries
			case entry.IsDir() && slices.Contains(skippedDirs, entry.Name()):
				return fs.SkipDir
			case entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))):
				return nil
			}
			text, _ := os.ReadFile(name) // an unreadable file matches nothing
			if bytes.Contains(text, []byte("CustomResourceDefinition")) && bytes.Contains(text, []byte(word)) && !yield(name, text) {
				return fs.SkipAll
			}
			return nil
		})
	}
}
