package tree

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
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
	// added is the content of a new file beside it. It may be empty.
	added string
	// substitute, if set, holds files that take the place of the whole package of file, by their names in the module.
	substitute map[string]string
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
var dependencyEdits = []dependencyEdit{
	k8sJSONEdit, cacheReadsEdit, workQueueEdit, priorityQueueEdit,
	watcherEdit("github.com/fsnotify/fsnotify"), watcherEdit("gopkg.in/fsnotify.v1"),
}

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
	if e.substitute != nil {
		return e.substitute
	}
	for _, form := range append([]dependencyEdit{*e}, e.older...) {
		if edited, fits := form.apply(text); fits {
			files := map[string]string{e.file: edited}
			if form.added != "" {
				files[path.Join(path.Dir(e.file), injectedPrefix+path.Base(e.file))] = form.added
			}
			return files
		}
	}
	return nil
}

// editDependencies adds b.edits to the overlay.
func (b *builder) editDependencies(replace map[string]string) error {
	if b.runtimeFiles == nil {
		return nil
	}
	if b.editedPackages == nil {
		b.editedPackages = b.tree.findEditedPackages(b.tree.possibleEdits(b.edits))
	}
	for _, e := range b.edits {
		found := b.editedPackages[e.packagePath()]
		if found.dir == "" || slices.Contains(b.unedited, e.packagePath()) {
			continue
		}
		if err := b.editDependency(&e, found, replace); err != nil {
			return err
		}
	}
	return nil
}

// possibleEdits leaves out the edits of modules that cannot be in the build. To look for a package of such a module, the go
// command would load the whole module graph, which may need downloads.
func (t *Tree) possibleEdits(edits []dependencyEdit) []dependencyEdit {
	files := t.moduleFiles(t.goEnv)
	mod, err := os.ReadFile(files["go.mod"])
	if err != nil || files["go.work"] != "" {
		return edits
	}
	sums, _ := os.ReadFile(files["go.sum"]) // a module without downloads has none
	return slices.DeleteFunc(slices.Clone(edits), func(e dependencyEdit) bool {
		// Before Go 1.17, only go.sum named every module that provides a package.
		return !strings.Contains(string(mod), e.module) && !regexp.MustCompile(regexp.QuoteMeta(e.module)+` v[^/ ]+ `).Match(sums)
	})
}

// An editedPackage is the directory of a package, and the version of its module that the tree selects.
type editedPackage struct{ dir, version string }

// findEditedPackages returns the packages that some edits change, by import path. A package that the tree's modules do not
// provide has no directory.
func (t *Tree) findEditedPackages(edits []dependencyEdit) map[string]editedPackage {
	found := map[string]editedPackage{}
	if len(edits) == 0 {
		return found
	}
	args := slices.Concat([]string{"list", "-e", "-find", "-f", "{{.ImportPath}} {{with .Module}}{{.Version}}{{end}} {{.Dir}}"}, t.buildFlags())
	for _, e := range edits {
		args = append(args, e.packagePath())
	}
	out, err := t.run(args...)
	if err != nil && len(edits) > 1 { // one package fails the whole command if only a dependency's go.mod names its module
		for i := range edits {
			maps.Copy(found, t.findEditedPackages(edits[i:i+1]))
		}
	}
	for line := range strings.Lines(string(out)) {
		if words := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 3); len(words) == 3 {
			found[words[0]] = editedPackage{dir: words[2], version: words[1]}
		}
	}
	return found
}

// dropFailedEdit leaves out an edit that has made a build fail, and reports whether there is one.
func (b *builder) dropFailedEdit(buildErr error) bool {
	for _, e := range b.edits {
		if b.runtimeFiles == nil || b.editedPackages[e.packagePath()].dir == "" || slices.Contains(b.unedited, e.packagePath()) {
			continue
		}
		// An edit can fit the text of a version and still not compile. The go command prints this heading above a package's errors.
		if strings.Contains(buildErr.Error(), "\n# "+e.packagePath()+"\n") || e.substituteLacksName(buildErr) {
			b.warnWithout(&e, "does not compile with vmreplay's edit")
			b.unedited = append(b.unedited, e.packagePath())
			return true
		}
	}
	return false
}

// substituteLacksName reports whether the compiler has missed a name of a substituted package, as a fork or a later version may have.
func (e *dependencyEdit) substituteLacksName(buildErr error) bool {
	name, _, _ := strings.Cut(path.Base(e.packagePath()), ".")
	return e.substitute != nil && regexp.MustCompile(`undefined(: | \(type \S*)`+regexp.QuoteMeta(name)+`[."]`).MatchString(buildErr.Error())
}

// warnWithout says why a build lacks an edit, and what the user loses by that.
func (b *builder) warnWithout(e *dependencyEdit, why string) {
	if b.cache.progress != nil {
		fmt.Fprintf(b.cache.progress, "warning: %s %s, so %s\n", e.module, why, e.without)
	}
}

// editDependency adds the edit of a package to the overlay. It does nothing if the tree has a version that the edit does not fit.
func (b *builder) editDependency(e *dependencyEdit, found editedPackage, replace map[string]string) error {
	dir := strings.TrimSuffix(found.dir, filepath.FromSlash("/"+path.Dir(e.file)))
	text, err := os.ReadFile(filepath.Join(dir, e.file))
	files := e.filesFor(string(text))
	if _, patched := replace[filepath.Join(dir, e.file)]; err != nil || files == nil || patched {
		if e.isMissed {
			b.warnWithout(e, "has a version that vmreplay does not know")
		}
		return nil
	}
	if dir, err = b.editableDir(e.module, found.version, dir, replace); err != nil {
		return err
	}
	if e.substitute != nil {
		if err := hidePackage(found.dir, filepath.Join(dir, path.Dir(e.file)), replace); err != nil {
			return err
		}
	}
	for name, content := range files {
		if replace[filepath.Join(dir, name)], err = b.cache.file(path.Base(name), []byte(content)); err != nil {
			return err
		}
	}
	return nil
}

// hidePackage removes the Go files of the package in dir from the build, which sees them in shownDir.
func hidePackage(dir, shownDir string, replace map[string]string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" {
			replace[filepath.Join(shownDir, entry.Name())] = ""
		}
	}
	return err
}
