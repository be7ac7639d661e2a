package tree

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// A builder builds the test binaries of a source tree, one for each patch set.
type builder struct {
	tree           *Tree
	binding        *binding
	cache          *cache
	key            string                 // see settingsKey
	inputs         func() (inputs, error) // Tree.listInputs without patches, computed once
	module         *module
	env            map[string]string        // the go environment; set only with the patched runtime
	runtimeFiles   map[string][]byte        // the patched runtime's files, by path
	sources        func() ([]string, error) // Tree.sources, computed once for all patch sets
	edits          []dependencyEdit         // patchRuntime sets dependencyEdits if this is nil
	editedPackages map[string]editedPackage // see Tree.findEditedPackages; nil before the first build
	unedited       []string                 // the packages whose dependencyEdit has made a build fail
	// changedSignatures names the fakes of the last overlay that seem not to fit. It explains a failed build.
	changedSignatures []error
}

// build returns the binary for a patch set, and whether it had to be built.
func (b *builder) build(set Set, series []Patch) (binary string, made bool, err error) {
	if b.tree.isBundled() {
		return b.bundledBinary(set)
	}
	create := func(out string) error { return b.buildSet(set, series, out) }
	key, unlisted := b.binaryKey(set.patches(series))
	if unlisted != nil { // nothing is cached; the build's own error is preferred, because it names the binding and the patches
		key, create = "unlisted", func(out string) error { return cmp.Or(b.buildSet(set, series, out), unlisted) }
	}
	which := ", patch set " + set.Name
	if set.Name == None {
		which = ""
	}
	what := b.tree.packageDir()
	if files := revision.CopyContaining(what); files != nil {
		what, which = files.Origin(what), " at "+files.Revision.Label()+which
	}
	binary, made, err = b.cache.binary(key, what, which, create)
	if diskcache.IsFull(err) { // not the fault of the tree
		return "", false, err
	}
	if err != nil {
		return "", false, &BuildError{err: fmt.Errorf("patch set %s: %w", set.Name, b.explainPackBinding(err))}
	}
	return binary, made, nil
}

// explainPackBinding adds to compiler messages about a binding that a pack has supplied, which the user has never seen.
func (b *builder) explainPackBinding(err error) error {
	p := operator.ProfileOf(b.tree.Dir)
	if p == nil || p.Binding == "" || b.binding.path != mainBindingName || !strings.Contains(err.Error(), mainBindingName+":") {
		return err
	}
	return fmt.Errorf("%w\n%s is the binding of the pack for %s, which expects packages or functions that this revision lacks: "+
		"check out a revision that docs/reference lists, or pass your own binding with --package and --binding", err, mainBindingName, p.Product)
}

// A BuildError means that a source tree does not compile. Tree is its name if the run has several
// source trees.
type BuildError struct {
	Tree string
	err  error
}

func (e *BuildError) Error() string {
	if e.Tree != "" {
		return fmt.Sprintf("the tree %s: %v", e.Tree, e.err)
	}
	return e.err.Error()
}

func (e *BuildError) Unwrap() error { return e.err }

func (b *builder) buildSet(set Set, series []Patch, out string) error {
	changes, err := apply(b.tree.Dir, set.patches(series))
	if err != nil {
		return err
	}
	if b.module == nil {
		if b.module, err = b.tree.find(); err != nil {
			return err
		}
	}
	if err := b.checkBindingPackage(); err != nil {
		return err
	}
	replace, names, err := b.replacements(changes, true)
	if err != nil {
		return err
	}
	if b.compileAtOrigin(changes, maps.Clone(replace), out) {
		return nil
	}
	overlay, err := b.compile(replace, out)
	if err != nil && overlay != "" && !diskcache.IsFull(err) {
		return cmp.Or(b.checkPatchedRuntime(overlay), b.plainError(changes), errors.New(restoreFileNames(err.Error(), names)))
	}
	return err
}

// plainError returns the error of a build without instrumentation, whose messages have the columns of the source.
func (b *builder) plainError(changes []patchedFile) error {
	replace, names, err := b.replacements(changes, false)
	if err == nil {
		_, err = b.compile(replace, os.DevNull)
	}
	if err != nil && !diskcache.IsFull(err) {
		return errors.Join(append(b.changedSignatures, errors.New(restoreFileNames(err.Error(), names)))...)
	}
	return err
}

// compile builds the binary with some files replaced. It returns the path of the overlay file, or
// "" if it failed before writing one.
func (b *builder) compile(replace map[string]string, out string) (overlay string, err error) {
	for {
		if overlay, err = b.compileOnce(maps.Clone(replace), out); err == nil || !b.dropFailedEdit(err) {
			return overlay, err
		}
	}
}

// compileOnce adds the edits of dependencies to replace, and runs the go command.
func (b *builder) compileOnce(replace map[string]string, out string) (overlay string, err error) {
	if err := b.editDependencies(replace); err != nil {
		return "", err
	}
	return b.runCompiler(replace, out)
}

// runCompiler runs the go command with a complete overlay.
func (b *builder) runCompiler(replace map[string]string, out string) (overlay string, err error) {
	if overlay, err = b.overlay(replace); err != nil {
		return "", err
	}
	args := slices.Concat([]string{"-overlay=" + overlay}, b.tree.leanFlags(), b.tree.buildFlags())
	debug, err := b.debugFlags(args, replace)
	if err != nil {
		return overlay, err
	}
	args = append(args, debug...)
	counting, stop := b.countPackages(args)
	defer stop()
	_, err = b.tree.run(slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + out}, args, counting, []string{"."})...)
	return overlay, err
}

// restoreFileNames replaces the cache paths at the start of compiler messages with the names of the
// original files.
func restoreFileNames(text string, names map[string]string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		for file, name := range names {
			if at := strings.Index(line, file); at >= 0 {
				lines[i] = name + line[at+len(file):]
			}
		}
	}
	return strings.Join(lines, "\n")
}

// checkBindingPackage checks that the binding belongs to the controller's package.
func (b *builder) checkBindingPackage() error {
	if name := b.module.packageName; b.binding.pkg != name && b.binding.pkg != name+"_test" {
		return fmt.Errorf("%s: expected package %s or %s_test, as in %s, found package %s", b.binding.path, name, name, b.tree.Package, b.binding.pkg)
	}
	return nil
}

// replacements writes the overlay's files to the cache. replace maps each path in the tree to its
// replacement. names maps each replacement's base name to the name that messages should show.
func (b *builder) replacements(changes []patchedFile, instrumented bool) (replace, names map[string]string, err error) {
	replace, names = map[string]string{}, map[string]string{}
	put := func(path string, content []byte, name string) error {
		file, err := b.cache.file(filepath.Base(path), content)
		replace[path], names[filepath.Base(file)] = file, name
		return err
	}
	if err := b.hideTests(replace); err != nil {
		return nil, nil, err
	}
	for _, c := range changes {
		path := filepath.Join(b.tree.Dir, c.path)
		if c.deleted || isTest(c.path) {
			replace[path] = ""
			continue
		}
		if err := put(path, c.content, c.path+" (patched)"); err != nil {
			return nil, nil, err
		}
	}
	if instrumented {
		if err := b.instrument(replace, names, put); err != nil {
			return nil, nil, err
		}
	}
	if err := b.addFakes(replace, names, put); err != nil {
		return nil, nil, err
	}
	files, err := b.tree.injectedFiles(b.binding)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := put(filepath.Join(b.module.dir, injectedPrefix+name), rewriteImports(files[name], b.module.path), simPrefix+name); err != nil {
			return nil, nil, err
		}
	}
	if err := b.importHandlers(put); err != nil {
		return nil, nil, err
	}
	for path, text := range b.runtimeFiles {
		if err := put(path, text, path+" (patched runtime)"); err != nil {
			return nil, nil, err
		}
	}
	path := filepath.Join(b.module.packageDir, b.binding.fileName())
	if _, err := os.Stat(path); err == nil {
		return nil, nil, fmt.Errorf("%s already exists, and vmreplay needs that name to compile the binding file into the package: rename %s", path, b.binding.path)
	}
	return replace, names, put(path, rewriteImports(b.binding.text, b.module.path), b.binding.path)
}

// overlay writes the file for go build -overlay and returns its path.
func (b *builder) overlay(replace map[string]string) (string, error) {
	return b.cache.file("overlay.json", overlayJSON(replace))
}

func overlayJSON(replace map[string]string) []byte {
	text, _ := json.Marshal(map[string]any{"Replace": replace}) // cannot fail for strings
	return text
}

// hideTests removes the package's own tests from the build. Otherwise their TestMain and variable
// initializers would run, and their imports would be compiled.
func (b *builder) hideTests(replace map[string]string) error {
	files, err := os.ReadDir(b.module.packageDir)
	for _, f := range files {
		if isTest(f.Name()) {
			replace[filepath.Join(b.module.packageDir, f.Name())] = ""
		}
	}
	return err
}

func isTest(path string) bool { return strings.HasSuffix(path, "_test.go") }
