package tree

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// inputs describes the files that the go command reads for a build.
type inputs struct {
	// digest hashes their contents. It does not depend on the location of the tree.
	digest string
	// packages holds the import paths of all packages of the build.
	packages map[string]bool
	// ofFakes holds the imports of the files of fakes, which the go command ignores because of their constraint.
	ofFakes []string
	// paths are the files outside the module cache. Some may not exist.
	paths []string
	// includesFiles reports that the tree's own code has C or assembly, which may include files that are not among the paths.
	includesFiles bool
}

// mayGrowBy reports whether a patched file can make the build read a file that is not among the inputs.
func (in inputs) mayGrowBy(c patchedFile) bool {
	if isTest(c.path) {
		return false
	}
	isNew := func(importPath string) bool { return !in.packages[importPath] }
	return filepath.Ext(c.path) != ".go" || len(embedPatterns(c.content)) > 0 || slices.ContainsFunc(importPaths(c.content), isNew)
}

// listInputs asks the go command which files it reads to build the tree's package with a binding.
// flags are added to the tree's build flags.
func (t *Tree) listInputs(b *binding, flags ...string) (inputs, error) {
	added, err := t.addedImports(b)
	if err != nil {
		return inputs{}, err
	}
	in, err := t.listInputsWith(b, added, flags)
	if slices.ContainsFunc(in.ofFakes, func(importPath string) bool { return !in.packages[importPath] }) {
		return t.listInputsWith(b, append(added, in.ofFakes...), flags)
	}
	return in, err
}

// listInputsWith lists the inputs of the tree's package and of the packages with the import paths added.
func (t *Tree) listInputsWith(b *binding, added, flags []string) (inputs, error) {
	env, err := t.environment()
	if err != nil {
		return inputs{}, err
	}
	packages, err := t.listPackages(flags, added)
	if err != nil {
		return inputs{}, err
	}
	in := inputs{packages: map[string]bool{}}
	files := t.moduleFiles(env) // paths, by a name that does not depend on the tree's location
	for _, name := range embeddedFiles(t.packageDir(), b.text) {
		files["binding "+name] = filepath.Join(t.packageDir(), name)
	}
	versions := map[string]bool{}
	for i := range packages {
		p := &packages[i]
		if in.packages[p.ImportPath] = true; p.Standard || p.Module == nil {
			continue
		}
		m := p.source()
		if t.isDownloaded(p) {
			versions[p.Module.Path+" "+m.Path+"@"+m.Version] = true
			continue
		}
		in.includesFiles = in.includesFiles || m.Version == "" && len(p.CgoFiles)+len(p.SFiles) > 0
		if m.GoMod != "" {
			files["module "+p.Module.Path] = m.GoMod
		}
		fake, _ := os.ReadFile(filepath.Join(p.Dir, source.FakesFile)) // most packages have none
		in.ofFakes = append(in.ofFakes, importPaths(fake)...)
		for _, name := range append(p.files(), embeddedFiles(p.Dir, fake)...) {
			files["package "+p.ImportPath+" "+name] = filepath.Join(p.Dir, name)
		}
	}
	in.paths = slices.Collect(maps.Values(files))
	in.digest, err = t.digest(slices.Sorted(maps.Keys(versions)), files)
	return in, err
}

// moduleFiles returns the paths of the files that select the build's modules, by a fixed name. Some may not exist.
func (t *Tree) moduleFiles(env map[string]string) map[string]string {
	mod, root := cmp.Or(t.modFile(), env["GOMOD"]), filepath.Dir(env["GOMOD"])
	files := map[string]string{}
	if filepath.Ext(mod) == ".mod" { // outside a module, GOMOD is the null device
		files["go.mod"], files["go.sum"] = mod, strings.TrimSuffix(mod, ".mod")+".sum"
	}
	if work := env["GOWORK"]; work != "" && work != "off" {
		files["go.work"], files["go.work.sum"], root = work, work+".sum", filepath.Dir(work)
	}
	files["modules.txt"] = filepath.Join(root, "vendor", "modules.txt")
	return files
}

// digest hashes the versions of modules, and the names and contents of files. It follows symbolic links,
// as the compiler does.
func (t *Tree) digest(versions []string, files map[string]string) (string, error) {
	h := sha256.New()
	fmt.Fprintf(h, "%q\n", versions)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := files[name]
		if !filepath.IsAbs(path) { // go list repeats a relative -modfile of GOFLAGS
			path = filepath.Join(t.packageDir(), path)
		}
		content, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) { // an optional file, or one that a patch adds
			continue
		} else if err != nil {
			return "", err
		}
		fmt.Fprintf(h, "%q %x\n", name, sha256.Sum256(content))
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// addedImports returns the packages that the binding and the injected files import. The tree's own
// package need not depend on them.
func (t *Tree) addedImports(b *binding) ([]string, error) {
	injected, err := t.injectedFiles(b)
	if err != nil {
		return nil, err
	}
	all := importPaths(b.text)
	for _, text := range injected {
		all = append(all, importPaths(text)...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(path string) bool { return path == lockstepPath || path == electionPath || path == "C" }), nil
}

// importPaths returns the imports of a Go file, or none if they do not parse. The compiler reports that.
func importPaths(text []byte) []string {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly|parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	return slices.Collect(maps.Keys(importsOf(file)))
}

// embedPatterns returns the patterns of a Go file's go:embed directives.
func embedPatterns(text []byte) (patterns []string) {
	for line := range strings.Lines(string(text)) {
		if d, ok := ast.ParseDirective(token.NoPos, strings.TrimSpace(line)); ok && d.Tool == "go" && d.Name == "embed" {
			args, _ := d.ParseArgs() // the compiler reports an error
			for _, arg := range args {
				patterns = append(patterns, strings.TrimPrefix(arg.Arg, "all:"))
			}
		}
	}
	return patterns
}

// embeddedFiles returns the files below dir that a Go file embeds if it is compiled there. The go
// command cannot list those of a binding, which is not in the tree.
func embeddedFiles(dir string, text []byte) (names []string) {
	files := os.DirFS(dir)
	for _, pattern := range embedPatterns(text) {
		matches, _ := fs.Glob(files, pattern) // the build reports a bad pattern, and a file that cannot be read
		for _, match := range matches {
			_ = fs.WalkDir(files, match, func(name string, entry fs.DirEntry, err error) error {
				if err == nil && entry.Type().IsRegular() {
					names = append(names, name)
				}
				return err
			})
		}
	}
	return names
}
