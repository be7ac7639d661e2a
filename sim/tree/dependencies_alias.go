package tree

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/mod/modfile"
)

// aliasRoot is a directory that exists only in the overlay. It is the same for all caches, because
// the compiler rebuilds every importer of a package that has moved. Package lockstep knows it too.
const aliasRoot = "/vmreplay-modules"

// editableDir returns the directory in which the overlay can change the module in dir. The go command refuses to overlay
// files in the module cache, so such a module gets an alias directory, and a replace directive that points to it.
func (b *builder) editableDir(module, version, dir string, replace map[string]string) (_ string, err error) {
	rel, _ := filepath.Rel(b.env["GOMODCACHE"], dir) // on failure rel is empty, which is not local
	if !filepath.IsLocal(rel) {
		return dir, nil
	}
	alias := filepath.Join(aliasRoot, rel) // Ginkgo recognizes its own stack frames by this path
	if mod := filepath.Join(alias, "go.mod"); replace[mod] == "" {
		// A directory needs a go.mod, which an old module lacks. The module's own file overrides this one.
		if replace[mod], err = b.cache.file("go.mod", []byte("module "+module+"\n")); err != nil {
			return "", err
		}
		if err := aliasModule(dir, alias, replace); err != nil {
			return "", err
		}
	}
	return alias, b.redirectModule(module, version, alias, replace)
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

// redirectModule adds a replace directive to the overlay's go.work, or else to its go.mod. The directive names the version,
// so that it wins over the user's directives, and so that other versions in the module graph keep their requirements.
func (b *builder) redirectModule(module, version, alias string, replace map[string]string) error {
	files := b.tree.moduleFiles(b.env)
	path := cmp.Or(files["go.work"], files["go.mod"])
	text, err := os.ReadFile(cmp.Or(replace[path], path))
	if err != nil {
		return err
	}
	var syntax *modfile.FileSyntax
	var addReplace func(oldPath, oldVersion, newPath, newVersion string) error
	if path == files["go.work"] {
		file, err := modfile.ParseWork(path, text, nil)
		if err != nil {
			return err
		}
		syntax, addReplace = file.Syntax, file.AddReplace
	} else {
		file, err := modfile.Parse(path, text, nil)
		if err != nil {
			return err
		}
		syntax, addReplace = file.Syntax, file.AddReplace
	}
	if err := addReplace(module, version, alias, ""); err != nil {
		return err
	}
	syntax.Cleanup()
	replace[path], err = b.cache.file(filepath.Base(path), modfile.Format(syntax))
	return err
}
