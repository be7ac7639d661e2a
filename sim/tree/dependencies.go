package tree

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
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
	// removes lists the exported names that the edit takes away. A tree that uses one is built without the edit.
	removes []string
	// without says what a build without the edit lacks.
	without string
	// isMissed reports that users would notice the lack of the edit, so a build warns of a version that the edit does not fit.
	isMissed bool
	// older are the forms of the edit for earlier versions of the file. Only their insertions and added count.
	older []dependencyEdit
}

// An insertion adds text between two adjacent parts of a file. before may be empty.
type insertion struct{ after, text, before string }

// dependencyEdits apply to every build with the patched runtime.
var dependencyEdits = []dependencyEdit{k8sJSONEdit, cacheReadsEdit, workQueueEdit, priorityQueueEdit, leaseCandidatesEdit, lockClientsEdit}

// apply returns the edited text of e.file. It reports false for a version of the file that does not
// have each part exactly once.
func (e *dependencyEdit) apply(text string) (string, bool) {
	for _, in := range e.insertions {
		if strings.Count(text, in.after+in.before) != 1 {
			return "", false
		}
		text = strings.Replace(text, in.after+in.before, in.after+in.text+in.before, 1)
	}
	return text, true
}

// packagePath returns the import path of the package that the edit changes.
func (e *dependencyEdit) packagePath() string { return path.Join(e.module, path.Dir(e.file)) }

// filesFor returns the changed and the added file for the text of e.file, by their names in the module. It returns nil if
// no form of the edit fits.
func (e *dependencyEdit) filesFor(text string) map[string]string {
	for _, form := range append([]dependencyEdit{*e}, e.older...) {
		if edited, fits := form.apply(text); fits {
			return map[string]string{e.file: edited, path.Join(path.Dir(e.file), "vmreplay.go"): form.added}
		}
	}
	return nil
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
	if b.editedDirs == nil {
		b.editedDirs = b.tree.findEditedPackages(dependencyEdits)
	}
	var aliases []string
	for _, e := range dependencyEdits {
		dir := b.editedDirs[e.packagePath()]
		if dir == "" || slices.Contains(b.unedited, e.packagePath()) {
			continue
		}
		alias, err := b.editDependency(&e, dir, replace)
		if err != nil {
			return nil, done, err
		}
		if flag := "-replace=" + e.module + "=" + alias; alias != "" && !slices.Contains(aliases, flag) {
			aliases = append(aliases, flag)
		}
	}
	if len(aliases) == 0 {
		return nil, done, nil
	}
	return b.modFile(aliases, replace)
}

// findEditedPackages returns the directories of the packages that some edits change, by import path. A package that the
// tree's modules do not provide has none.
func (t *Tree) findEditedPackages(edits []dependencyEdit) map[string]string {
	args := slices.Concat([]string{"list", "-e", "-find", "-f", "{{.ImportPath}} {{.Dir}}"}, t.buildFlags())
	for _, e := range edits {
		args = append(args, e.packagePath())
	}
	dirs := map[string]string{}
	out, err := t.run(args...)
	if err != nil && len(edits) > 1 { // one package fails the whole command if only a dependency's go.mod names its module
		for i := range edits {
			maps.Copy(dirs, t.findEditedPackages(edits[i:i+1]))
		}
	}
	for line := range strings.Lines(string(out)) {
		importPath, dir, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		dirs[importPath] = dir
	}
	return dirs
}

// dropFailedEdit leaves out an edit that has made a build fail, and reports whether there is one.
func (b *builder) dropFailedEdit(buildErr error) bool {
	for _, e := range dependencyEdits {
		if b.runtimeFiles == nil || slices.Contains(b.unedited, e.packagePath()) {
			continue
		}
		// An edit can fit the text of a version and still not compile. The go command prints this heading above a package's errors.
		if strings.Contains(buildErr.Error(), "\n# "+e.packagePath()+"\n") {
			b.warnWithout(&e, "does not compile with vmreplay's edit")
		} else if !e.removesMissingName(buildErr) {
			continue
		}
		b.unedited = append(b.unedited, e.packagePath())
		return true
	}
	return false
}

// removesMissingName reports whether the compiler has missed a name that the edit removes.
func (e *dependencyEdit) removesMissingName(buildErr error) bool {
	return slices.ContainsFunc(strings.Split(buildErr.Error(), "\n"), func(line string) bool {
		_, undefined, _ := strings.Cut(line, ": undefined: ")
		return slices.Contains(e.removes, undefined[strings.LastIndexByte(undefined, '.')+1:])
	})
}

// warnWithout says why a build lacks an edit, and what the user loses by that.
func (b *builder) warnWithout(e *dependencyEdit, why string) {
	if b.cache.progress != nil {
		fmt.Fprintf(b.cache.progress, "warning: %s %s, so %s\n", e.module, why, e.without)
	}
}

// editDependency adds the edit of the package in packageDir to the overlay, and returns the module's alias if it needs
// one. It does nothing if the tree has a version that the edit does not fit.
func (b *builder) editDependency(e *dependencyEdit, packageDir string, replace map[string]string) (alias string, _ error) {
	dir := strings.TrimSuffix(packageDir, filepath.FromSlash("/"+path.Dir(e.file)))
	text, err := os.ReadFile(filepath.Join(dir, e.file))
	files := e.filesFor(string(text))
	if _, patched := replace[filepath.Join(dir, e.file)]; err != nil || files == nil || patched {
		if e.isMissed {
			b.warnWithout(e, "has a version that vmreplay does not know")
		}
		return "", nil
	}
	rel, err := filepath.Rel(b.env["GOMODCACHE"], dir)
	isDownloaded := err == nil && filepath.IsLocal(rel)
	if work := b.env["GOWORK"]; isDownloaded && work != "" && work != "off" {
		if e.isMissed {
			b.warnWithout(e, "cannot be edited in a Go workspace")
		}
		return "", nil // -modfile is not allowed in a workspace
	}
	if isDownloaded {
		alias = filepath.Join(aliasRoot, filepath.Base(dir))
		if replace[filepath.Join(alias, e.file)] == "" { // otherwise another edit of the module has made the alias
			if err := aliasModule(dir, alias, replace); err != nil {
				return "", err
			}
		}
		dir = alias
	}
	for name, content := range files {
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
