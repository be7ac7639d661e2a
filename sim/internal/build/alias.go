package build

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// aliasRoot ends the path of a directory whose files exist only in the overlay. Package tracing knows it too.
const aliasRoot = "/vmreplay-modules"

// editableDir returns the directory in which an overlay can change the module in dir. The go command refuses to overlay
// files in the module cache, so such a module gets an alias directory, and a replace directive that points to it.
func (b *Builder) editableDir(files *overlay, module *gocmd.ListedModule, dir string) (string, error) {
	relative, isDownloaded := b.Go.InModuleCache(dir)
	if !isDownloaded {
		return dir, nil
	}
	alias := filepath.Join(aliasFolder(b), relative) // Ginkgo recognizes its own stack frames by this path
	// A directory needs a go.mod, which an old module lacks. The module's own file overrides this one.
	files.put(filepath.Join(alias, "go.mod"), []byte("module "+module.Path+"\n"), "go.mod")
	// Packages may embed any file, also one in testdata.
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !source.IsTest(path) {
			files.link(alias+strings.TrimPrefix(path, dir), path)
		}
		return err
	})
	if err != nil {
		return "", err
	}
	// The directive names the version, so that it wins over the user's directives, and so that other versions in the module
	// graph keep their requirements.
	modules := b.Go.ModuleFiles()
	if work := modules["go.work"]; work != "" {
		return alias, editModuleFile(files, work, modfile.ParseWork, func(f *modfile.WorkFile) (*modfile.FileSyntax, error) {
			return f.Syntax, f.AddReplace(module.Path, module.Version, alias, "")
		})
	}
	return alias, editModuleFile(files, modules["go.mod"], modfile.Parse, func(f *modfile.File) (*modfile.FileSyntax, error) {
		return f.Syntax, f.AddReplace(module.Path, module.Version, alias, "")
	})
}

// canAddModule reports whether go.mod alone selects the modules of the build, and can name a module with this path.
func (b *Builder) canAddModule(modulePath string) bool {
	if strings.HasPrefix(modulePath, "gopkg.in/") { // such a path must end in a version
		return false
	}
	modules := b.Go.ModuleFiles()
	_, err := os.Stat(filepath.Dir(modules["modules.txt"]))
	return err != nil && modules["go.work"] == ""
}

// addModule makes the build require a new, empty module, and returns its directory.
func (b *Builder) addModule(files *overlay, modulePath string) (string, error) {
	const version = "v0.0.0"
	dir := filepath.Join(aliasRoot, path.Base(modulePath))
	// Any module may require one of this version, and the go command then need not load the whole module graph.
	files.put(filepath.Join(dir, "go.mod"), []byte("module "+modulePath+"\n\ngo 1.17\n"), "go.mod")
	return dir, editModuleFile(files, b.Go.ModuleFiles()["go.mod"], modfile.Parse, func(f *modfile.File) (*modfile.FileSyntax, error) {
		f.AddNewRequire(modulePath, version, false)
		return f.Syntax, f.AddReplace(modulePath, version, dir, "")
	})
}

// A moduleParser is modfile.Parse or modfile.ParseWork.
type moduleParser[F any] func(path string, text []byte, fix modfile.VersionFixer) (F, error)

// editModuleFile changes a go.mod or a go.work in the overlay. edit returns the syntax of the file that it has changed.
func editModuleFile[F any](files *overlay, path string, parse moduleParser[F], edit func(F) (*modfile.FileSyntax, error)) error {
	text, err := files.read(path)
	if err != nil {
		return err
	}
	parsed, err := parse(path, text, nil)
	if err != nil {
		return err
	}
	syntax, err := edit(parsed)
	if err != nil {
		return err
	}
	syntax.Cleanup()
	files.put(path, modfile.Format(syntax), path)
	return nil
}
