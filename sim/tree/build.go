package tree

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A builder makes the test binaries of a tree, one for each set of patches.
type builder struct {
	tree    *Tree
	binding *binding
	cache   *cache
	key     string // of the tree
	module  *module
	env     map[string]string        // go's environment, if the changed Go builds the tree
	goFiles map[string][]byte        // of the changed Go, by path
	sources func() ([]string, error) // Tree.sources, which are the same for all sets of patches
}

// build returns the binary for a set of patches, and whether it had to be made.
func (b *builder) build(set Set, series []Patch) (binary string, made bool, err error) {
	h := sha256.New()
	fmt.Fprintln(h, b.key)
	b.hashGo(h)
	for _, p := range set.patches(series) {
		fmt.Fprintf(h, "%x\n", sha256.Sum256(p.text))
	}
	key := hex.EncodeToString(h.Sum(nil)[:16])
	which := ", patch set " + set.Name
	if set.Name == None {
		which = ""
	}
	binary, made, err = b.cache.binary(key, filepath.Join(b.tree.Dir, b.tree.Package), which, func(out string) error { return b.make(set, series, out) })
	if err != nil {
		return "", false, &BuildError{err: fmt.Errorf("patch set %s: %w", set.Name, err)}
	}
	return binary, made, nil
}

// A BuildError says that a tree does not compile. Tree is the name of one that plays along.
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

func (b *builder) make(set Set, series []Patch, out string) error {
	changes, err := apply(b.tree.Dir, set.patches(series))
	if err != nil {
		return err
	}
	if b.module == nil {
		if b.module, err = b.tree.find(); err != nil {
			return err
		}
	}
	if err := b.fits(); err != nil {
		return err
	}
	replace, names, err := b.replacements(changes)
	if err != nil {
		return err
	}
	overlay, err := b.compile(replace, out)
	if err != nil && overlay != "" {
		return cmp.Or(b.triesGo(overlay), errors.New(rename(err.Error(), names)))
	}
	return err
}

// compile makes the binary with other files in the place of some. overlay is the list of them, once
// there is one.
func (b *builder) compile(replace map[string]string, out string) (overlay string, err error) {
	flags, done, err := b.remember(replace)
	defer done()
	if err != nil {
		return "", err
	}
	if overlay, err = b.overlay(replace); err != nil {
		return "", err
	}
	args := []string{"test", "-c", "-vet=off", "-overlay=" + overlay, "-o=" + out}
	for _, lean := range []string{"-ldflags=-s -w", "-gcflags=all=-dwarf=false"} { // stacks do not need what debuggers do: linking takes half as long without
		if name, _, _ := strings.Cut(lean, "="); !b.sets(name) {
			args = append(args, lean)
		}
	}
	_, err = b.tree.run(slices.Concat(args, b.tree.buildFlags(), flags, []string{"."})...)
	return overlay, err
}

// rename replaces, at the beginning of the compiler's lines, the names of patched
// copies by those of the tree's files.
func rename(text string, names map[string]string) string {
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

// sets says whether the user has such a flag of his own.
func (b *builder) sets(name string) bool {
	return slices.ContainsFunc(append(strings.Fields(os.Getenv("GOFLAGS")), b.tree.Flags...), func(flag string) bool {
		return strings.HasPrefix("-"+strings.TrimLeft(flag, "-"), name)
	})
}

// fits demands that the binding is of the controller's package.
func (b *builder) fits() error {
	if name := b.module.packageName; b.binding.pkg != name && b.binding.pkg != name+"_test" {
		return fmt.Errorf("%s: expected package %s or %s_test, as in %s, found package %s", b.binding.path, name, name, b.tree.Package, b.binding.pkg)
	}
	return nil
}

// replacements writes the files that the tree is to have, and says in whose place each is. names
// says how those files are to be called in messages, by their name in the cache.
func (b *builder) replacements(changes []change) (replace, names map[string]string, err error) {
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
	if err := b.trace(replace, names, put); err != nil {
		return nil, nil, err
	}
	files, err := b.tree.lent(b.binding)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := put(filepath.Join(b.module.dir, lentPrefix+name), inModule(files[name], b.module.path), lender+name); err != nil {
			return nil, nil, err
		}
	}
	for path, text := range b.goFiles {
		if err := put(path, text, path+" (changed)"); err != nil {
			return nil, nil, err
		}
	}
	path := filepath.Join(b.module.packageDir, b.binding.fileName())
	if _, err := os.Stat(path); err == nil {
		return nil, nil, fmt.Errorf("%s: the binding would hide this file of the tree: give the binding another name", path)
	}
	return replace, names, put(path, inModule(b.binding.text, b.module.path), b.binding.path)
}

// overlay is a list of files for go build -overlay.
func (b *builder) overlay(replace map[string]string) (string, error) {
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	return b.cache.file("overlay.json", text)
}

// hideTests leaves the package's own tests out. They have nothing to do here, but their
// TestMain and their variables would run, and what only they import would be built.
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
