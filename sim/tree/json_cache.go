package tree

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// k8sJSONModule is the module that Kubernetes libraries use to decode JSON.
const k8sJSONModule = "sigs.k8s.io/json"

// k8sJSONEdit makes that module use the patched runtime's decode cache: see
// goroot/added/encoding/json.
var k8sJSONEdit = struct{ file, old, new, added string }{
	"json.go",
	"\nfunc UnmarshalCaseSensitivePreserveInts(data []byte, v interface{}) error {\n",
	"\treturn cachedDecode(data, v, 1, unmarshalUncached)\n}\n\nfunc unmarshalUncached(data []byte, v interface{}) error {\n",
	`package json

import _ "unsafe" // for go:linkname

//go:linkname cachedDecode encoding/json.cachedDecode
func cachedDecode(data []byte, into interface{}, decoderID int, decode func([]byte, interface{}) error) error
`,
}

// aliasRoot is a directory that exists only in the overlay. It is the same for all caches, because
// the compiler rebuilds every importer of a package that has moved.
const aliasRoot = "/vmreplay-modules"

// cacheK8sJSON adds the patched k8sJSONModule to the overlay. The go command refuses to overlay
// files in the module cache, so the module gets an alias directory and a temporary go.mod that
// points to it; flags select that go.mod. Call done after the build. If the tree lacks the module
// or has another version of it, cacheK8sJSON does nothing, and decoding is merely slower.
func (b *builder) cacheK8sJSON(replace map[string]string) (flags []string, done func(), err error) {
	done = func() {}
	if b.runtimeFiles == nil {
		return nil, done, nil
	}
	out, err := b.tree.run(append(append([]string{"list", "-find", "-f", "{{.Dir}}"}, b.tree.buildFlags()...), k8sJSONModule)...)
	if err != nil {
		return nil, done, nil //nolint:nilerr // the tree does not use it
	}
	dir := strings.TrimSpace(string(out))
	text, err := os.ReadFile(filepath.Join(dir, k8sJSONEdit.file))
	before, after, found := strings.Cut(string(text), k8sJSONEdit.old)
	if err != nil || !found {
		return nil, done, nil //nolint:nilerr // another version
	}
	if rel, err := filepath.Rel(b.env["GOMODCACHE"], dir); err == nil && filepath.IsLocal(rel) {
		if work := b.env["GOWORK"]; work != "" && work != "off" {
			return nil, done, nil // -modfile is not allowed in a workspace
		}
		alias := filepath.Join(aliasRoot, filepath.Base(dir))
		if err := aliasModule(dir, alias, replace); err != nil {
			return nil, done, err
		}
		if flags, done, err = b.modFile(alias, replace); err != nil {
			return nil, done, err
		}
		dir = alias
	}
	for name, content := range map[string]string{k8sJSONEdit.file: before + k8sJSONEdit.old + k8sJSONEdit.new + after, "vmreplay.go": k8sJSONEdit.added} {
		file, err := b.cache.file(name, []byte(content))
		if err != nil {
			return nil, done, err
		}
		replace[filepath.Join(dir, name)] = file
	}
	return flags, done, nil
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

// modFile writes temporary copies of the tree's go.mod and go.sum that replace k8sJSONModule with a
// directory.
func (b *builder) modFile(folder string, replace map[string]string) (flags []string, done func(), err error) {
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
	_, err = b.tree.run("mod", "edit", "-replace="+k8sJSONModule+"="+folder, file)
	return []string{"-modfile=" + file}, done, err
}
