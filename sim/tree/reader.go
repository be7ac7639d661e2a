package tree

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// reader is the module that reads JSON for Kubernetes' libraries.
const reader = "sigs.k8s.io/json"

// readerEdit lets it remember what it has read, as encoding/json does in the changed Go: see
// goroot/added/encoding/json.
var readerEdit = struct{ file, old, new, added string }{
	"json.go",
	"\nfunc UnmarshalCaseSensitivePreserveInts(data []byte, v interface{}) error {\n",
	"\treturn cachedDecode(data, v, 1, unmarshalUncached)\n}\n\nfunc unmarshalUncached(data []byte, v interface{}) error {\n",
	`package json

import _ "unsafe" // for go:linkname

//go:linkname cachedDecode encoding/json.cachedDecode
func cachedDecode(data []byte, into interface{}, decoderID int, decode func([]byte, interface{}) error) error
`,
}

// elsewhere is a folder that no machine has. It is the same for all caches, because the compiler
// builds anew whatever imports a package that has moved.
const elsewhere = "/vmreplay-modules"

// remember puts the changed reader in its place. go replaces no files of modules that it got by
// itself: they get another folder, and a go.mod that names it, for which the flags are. done is to
// be called when the tree is built. Where the reader is another one, or there is none, nothing is
// wrong: programs take longer to read.
func (b *builder) remember(replace map[string]string) (flags []string, done func(), err error) {
	done = func() {}
	if b.goFiles == nil {
		return nil, done, nil
	}
	out, err := b.tree.run(append(append([]string{"list", "-find", "-f", "{{.Dir}}"}, b.tree.buildFlags()...), reader)...)
	if err != nil {
		return nil, done, nil //nolint:nilerr // the tree does not use it
	}
	dir := strings.TrimSpace(string(out))
	text, err := os.ReadFile(filepath.Join(dir, readerEdit.file))
	before, after, found := strings.Cut(string(text), readerEdit.old)
	if err != nil || !found {
		return nil, done, nil //nolint:nilerr // another version
	}
	if rel, err := filepath.Rel(b.env["GOMODCACHE"], dir); err == nil && filepath.IsLocal(rel) {
		if work := b.env["GOWORK"]; work != "" && work != "off" {
			return nil, done, nil // a workspace has no other go.mod
		}
		alias := filepath.Join(elsewhere, filepath.Base(dir))
		if err := aliasModule(dir, alias, replace); err != nil {
			return nil, done, err
		}
		if flags, done, err = b.modFile(alias, replace); err != nil {
			return nil, done, err
		}
		dir = alias
	}
	for name, content := range map[string]string{readerEdit.file: before + readerEdit.old + readerEdit.new + after, "vmreplay.go": readerEdit.added} {
		file, err := b.cache.file(name, []byte(content))
		if err != nil {
			return nil, done, err
		}
		replace[filepath.Join(dir, name)] = file
	}
	return flags, done, nil
}

// aliasModule lets a module's files appear in a folder that is not there.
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

// modFile writes the tree's go.mod with another folder for the reader, and its go.sum.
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
	_, err = b.tree.run("mod", "edit", "-replace="+reader+"="+folder, file)
	return []string{"-modfile=" + file}, done, err
}
