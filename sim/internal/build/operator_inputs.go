package build

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// inputs describes the files that the go command reads for a build.
type inputs struct {
	// digest hashes their contents. It does not depend on the location of the tree.
	digest string
	// packages holds the import paths of all packages of the build.
	packages map[string]bool
	// folders holds the folder of each package outside the standard library, by its import path.
	folders map[string]string
	// ofFakes holds the imports of the files of fakes, which the go command ignores because of their constraint.
	ofFakes []string
	// paths are the files outside the module cache. Some may not exist.
	paths []string
	// includesFiles reports that the tree's own code has C or assembly, which may include files that are not among the paths.
	includesFiles bool
}

// mayGrowBy reports whether some changes can make the build read a file that is not among the inputs.
func (in inputs) mayGrowBy(changes ChangedFiles) bool {
	for name, text := range changes {
		if source.IsTest(name) {
			continue
		}
		if filepath.Ext(name) != ".go" || len(gocmd.EmbedPatterns(text)) > 0 || in.lacksAny(binding.ImportPaths(text)) {
			return true
		}
	}
	return false
}

func (in inputs) lacksAny(importPaths []string) bool {
	return slices.ContainsFunc(importPaths, func(importPath string) bool { return !in.packages[importPath] })
}

// inputsWith returns the inputs of a build with some files changed. It lists them again only if the changes may add some.
func (o *OperatorBuild) inputsWith(changes ChangedFiles) (inputs, error) {
	in, err := o.inputs()
	if len(changes) == 0 || err == nil && !in.mayGrowBy(changes) {
		return in, err
	}
	overlayFlag, err := o.changedOverlay(changes).flag()
	if err != nil {
		return inputs{}, err
	}
	return o.listInputs(overlayFlag)
}

// Download fetches the modules of the build with some files changed. It leaves any other error to the build, whose
// messages name the binding and the patches.
func (o *OperatorBuild) Download(changes ChangedFiles) error {
	if _, err := o.inputsWith(changes); gocmd.IsDownloadFailure(err) {
		return err
	}
	return nil
}

// listInputs asks the go command which files it reads to build the package with the binding. flags are added to the build flags.
func (o *OperatorBuild) listInputs(flags ...string) (inputs, error) {
	added := o.binding.OtherImports(o.injected)
	in, err := o.listInputsWith(added, flags)
	if in.lacksAny(in.ofFakes) {
		return o.listInputsWith(append(added, in.ofFakes...), flags)
	}
	return in, err
}

// listInputsWith lists the inputs of the package, and of the packages with the import paths added.
func (o *OperatorBuild) listInputsWith(added, flags []string) (inputs, error) {
	packages, err := o.Builder.Go.ListPackages(flags, added)
	if err != nil {
		return inputs{}, err
	}
	in := inputs{packages: map[string]bool{}, folders: map[string]string{}}
	files := o.Builder.Go.ModuleFiles() // paths, by a name that does not depend on the tree's location
	for _, name := range gocmd.EmbeddedFiles(o.Builder.Go.PackageDir(), o.binding.Text) {
		files["binding "+name] = filepath.Join(o.Builder.Go.PackageDir(), name)
	}
	versions := map[string]bool{}
	for i := range packages {
		p := &packages[i]
		in.packages[p.ImportPath] = true
		if p.Standard || p.Module == nil {
			continue
		}
		in.folders[p.ImportPath] = p.Dir
		m := p.Source()
		if o.Builder.Go.IsDownloaded(p) {
			versions[p.Module.Path+" "+m.Path+"@"+m.Version] = true
			continue
		}
		in.includesFiles = in.includesFiles || m.Version == "" && len(p.CgoFiles)+len(p.SFiles) > 0
		if m.GoMod != "" {
			files["module "+p.Module.Path] = m.GoMod
		}
		fake, _ := os.ReadFile(filepath.Join(p.Dir, source.FakesFile)) // most packages have none
		in.ofFakes = append(in.ofFakes, binding.ImportPaths(fake)...)
		for _, name := range append(p.Files(), gocmd.EmbeddedFiles(p.Dir, fake)...) {
			files["package "+p.ImportPath+" "+name] = filepath.Join(p.Dir, name)
		}
	}
	in.paths = slices.Collect(maps.Values(files))
	in.digest, err = o.Builder.Go.Digest(slices.Sorted(maps.Keys(versions)), files)
	return in, err
}
