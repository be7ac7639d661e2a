package tree

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A dependencyEdit changes one package of a module that the tree depends on. Every importer of that
// package is compiled again.
type dependencyEdit struct {
	module string
	// file is the changed file, relative to the module.
	file       string
	insertions []insertion
	// added is the content of a new file beside it.
	added string
	// without says what a build without the edit lacks.
	without string
}

// An insertion adds text after a part of a file.
type insertion struct{ after, text string }

// dependencyEdits apply to every build with the patched runtime.
var dependencyEdits = []dependencyEdit{k8sJSONEdit, cacheReadsEdit}

// apply returns the edited text of e.file. It reports false for a version of the file that does not
// have each part exactly once.
func (e *dependencyEdit) apply(text string) (string, bool) {
	for _, in := range e.insertions {
		if strings.Count(text, in.after) != 1 {
			return "", false
		}
		text = strings.Replace(text, in.after, in.after+in.text, 1)
	}
	return text, true
}

// aliasRoot is a directory that exists only in the overlay. It is the same for all caches, because
// the compiler rebuilds every importer of a package that has moved. Package lockstep knows it too.
const aliasRoot = "/vmreplay-modules"

// editDependencies adds the dependencyEdits to the overlay. The go command refuses to overlay files
// in the module cache, so such a module gets an alias directory and a temporary go.mod that points
// to it; flags select that go.mod. Call done after the build.
func (b *builder) editDependencies(replace map[string]string) (flags []string, done func(), err error) {
	done = func() {}
	if b.runtimeFiles == nil {
		return nil, done, nil
	}
	var aliases []string
	for _, e := range dependencyEdits {
		if slices.Contains(b.unedited, e.module) {
			continue
		}
		alias, err := b.editDependency(&e, replace)
		if err != nil {
			return nil, done, err
		}
		if alias != "" {
			aliases = append(aliases, "-replace="+e.module+"="+alias)
		}
	}
	if len(aliases) == 0 {
		return nil, done, nil
	}
	return b.modFile(aliases, replace)
}

// dropFailedEdit leaves out the edit of a package that a build has failed to compile, and reports whether
// there is one. The places that an edit extends can outlast the names that it uses.
func (b *builder) dropFailedEdit(buildErr error) bool {
	for _, e := range dependencyEdits {
		heading := "\n# " + path.Join(e.module, path.Dir(e.file)) + "\n" // the go command prints it above a package's errors
		if b.runtimeFiles != nil && !slices.Contains(b.unedited, e.module) && strings.Contains(buildErr.Error(), heading) {
			b.unedited = append(b.unedited, e.module)
			if b.cache.progress != nil {
				fmt.Fprintf(b.cache.progress, "warning: %s does not compile with vmreplay's edit, so %s\n", e.module, e.without)
			}
			return true
		}
	}
	return false
}

// editDependency adds one edit to the overlay, and returns the module's alias if it needs one. It does
// nothing if the tree lacks the module or has a version that the edit does not fit.
func (b *builder) editDependency(e *dependencyEdit, replace map[string]string) (alias string, _ error) {
	folder := path.Dir(e.file)
	out, err := b.tree.run(slices.Concat([]string{"list", "-find", "-f", "{{.Dir}}"}, b.tree.buildFlags(), []string{path.Join(e.module, folder)})...)
	if err != nil {
		return "", nil //nolint:nilerr // the tree does not use it
	}
	dir := strings.TrimSuffix(strings.TrimSpace(string(out)), filepath.FromSlash("/"+folder))
	text, err := os.ReadFile(filepath.Join(dir, e.file))
	edited, fits := e.apply(string(text))
	if _, patched := replace[filepath.Join(dir, e.file)]; err != nil || !fits || patched {
		return "", nil //nolint:nilerr // another version
	}
	if rel, err := filepath.Rel(b.env["GOMODCACHE"], dir); err == nil && filepath.IsLocal(rel) {
		if work := b.env["GOWORK"]; work != "" && work != "off" {
			return "", nil // -modfile is not allowed in a workspace
		}
		alias = filepath.Join(aliasRoot, filepath.Base(dir))
		if err := aliasModule(dir, alias, replace); err != nil {
			return "", err
		}
		dir = alias
	}
	for name, content := range map[string]string{e.file: edited, path.Join(folder, "vmreplay.go"): e.added} {
		file, err := b.cache.file(path.Base(name), []byte(content))
		if err != nil {
			return "", err
		}
		replace[filepath.Join(dir, name)] = file
	}
	return alias, nil
}

// aliasModule makes a module's files appear in the directory alias, through the overlay.
func aliasModule(dir, alias string, replace map[string]string) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || isTest(path) || filepath.Ext(path) != ".go" && d.Name() != "go.mod" {
			return err
		}
		rel, err := filepath.Rel(dir, path)
		replace[filepath.Join(alias, rel)] = path
		return err
	})
}

// modFile writes temporary copies of the tree's go.mod and go.sum with the given -replace flags of
// go mod edit.
func (b *builder) modFile(aliases []string, replace map[string]string) (flags []string, done func(), err error) {
	dir, err := os.MkdirTemp("", "vmreplay-mod")
	if err != nil {
		return nil, func() {}, err
	}
	done = func() { os.RemoveAll(dir) }
	from := b.env["GOMOD"]
	if b.tree.ModFile != "" {
		from = b.tree.ModFile
	}
	for ending, from := range map[string]string{"mod": from, "sum": strings.TrimSuffix(from, "mod") + "sum"} {
		if patched, ok := replace[from]; ok {
			from = patched
		}
		text, err := os.ReadFile(from)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, done, err
		}
		if err := os.WriteFile(filepath.Join(dir, "go."+ending), text, 0o644); err != nil {
			return nil, done, err
		}
	}
	file := filepath.Join(dir, "go.mod")
	_, err = b.tree.run(slices.Concat([]string{"mod", "edit"}, aliases, []string{file})...)
	return []string{"-modfile=" + file}, done, err
}
