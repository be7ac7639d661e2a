package tree

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
)

// settingsKey hashes the inputs of a binary that are not files of the tree: the go environment, the
// flags, the binding, the instrumenter and the injected packages. The source tree's location is not
// included, so that a fresh checkout reuses what another one built.
func settingsKey(t *Tree, b *binding, env map[string]string) (string, error) {
	h := sha256.New()
	for _, k := range slices.Sorted(maps.Keys(env)) {
		value := env[k]
		if k == "GOMOD" || k == "GOWORK" {
			value = t.relative(value)
		}
		fmt.Fprintf(h, "%s=%q\n", k, value)
	}
	fmt.Fprintf(h, "package %q flags %q modfile %q\n", t.Package, t.Flags, t.relative(t.ModFile))
	if err := t.hashInjected(h, b); err != nil {
		return "", err
	}
	fmt.Fprintf(h, "binding %q %x\n", b.fileName(), sha256.Sum256(b.text))
	return hex.EncodeToString(h.Sum(nil)), nil
}

// relative makes an absolute path relative to the source tree.
func (t *Tree) relative(path string) string {
	if rel, err := filepath.Rel(t.Dir, path); err == nil && filepath.IsAbs(path) {
		return filepath.ToSlash(rel)
	}
	return path
}

func (t *Tree) hashInjected(h io.Writer, b *binding) error {
	fmt.Fprintln(h, "builder", builderDigest())
	files, err := t.injectedFiles(b)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(h, "injected %q %x\n", name, sha256.Sum256(files[name]))
	}
	return nil
}

// binaryKey hashes all inputs of the binary with some patches, so equal keys give equal binaries.
func (b *builder) binaryKey(patches []Patch) (string, error) {
	changes, err := apply(b.tree.Dir, patches)
	if err != nil {
		return "", err
	}
	in, err := b.inputsWith(changes)
	if err != nil {
		return "", err
	}
	h := sha256.New()
	fmt.Fprintln(h, b.key, in.digest)
	if b.needsItsFolder() {
		fmt.Fprintln(h, b.tree.Dir)
	}
	b.hashRuntime(h)
	for _, p := range patches {
		fmt.Fprintf(h, "%x\n", sha256.Sum256(p.text))
	}
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

// inputsWith returns the inputs of a build with some files patched. It lists them again only if the patches may add some.
func (b *builder) inputsWith(changes []patchedFile) (inputs, error) {
	in, err := b.inputs()
	if len(changes) > 0 && (err != nil || slices.ContainsFunc(changes, in.mayGrowBy)) {
		return b.patchedInputs(changes)
	}
	return in, err
}

// patchedInputs lists the inputs of the build with some files patched.
func (b *builder) patchedInputs(changes []patchedFile) (_ inputs, err error) {
	replace := map[string]string{}
	for _, c := range changes {
		path := filepath.Join(b.tree.Dir, c.path)
		if c.deleted {
			replace[path] = ""
		} else if replace[path], err = b.cache.file(filepath.Base(path), c.content); err != nil {
			return inputs{}, err
		}
	}
	overlay, err := b.overlay(replace)
	if err != nil {
		return inputs{}, err
	}
	return b.tree.listInputs(b.binding, "-overlay="+overlay)
}
