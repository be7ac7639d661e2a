package checkout

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
)

// isBundled reports whether the tree is part of an unpacked bundle of this version. The bundle then has its
// binary, and answers in place of the go command. The tree in a bundle of another version is built like a checkout.
func (t *Tree) isBundled() bool {
	b := bundle.Containing(t.Dir)
	return b != nil && b.Prebuilt()
}

// bundled returns the program of a tree that is part of a bundle. With an error, the program is empty.
func (t *Tree) bundled() (*bundle.BundledProgram, error) {
	dir, err := filepath.Abs(t.packageDir())
	if err != nil {
		return &bundle.BundledProgram{}, err
	}
	p, err := bundle.Containing(t.Dir).Program(dir)
	if err != nil {
		return &bundle.BundledProgram{}, err
	}
	return p, nil
}

func (t *Tree) bundledSources() (files []SourceFile, _ error) {
	p, err := t.bundled()
	for _, s := range p.Sources {
		files = append(files, SourceFile(s))
	}
	return files, err
}

func (t *Tree) bundledModules() []string {
	p, _ := t.bundled() // the build reports this error
	return p.Modules
}

func (t *Tree) bundledPackage(importPath string) string {
	p, _ := t.bundled() // the build reports this error
	return p.Packages[importPath]
}

// bundledBinary is build for a tree that is part of a bundle.
func (s *Subject) bundledBinary(set Set) (binary string, made bool, err error) {
	p, err := s.tree.bundled()
	switch {
	case err != nil:
		return "", false, build.NewCompileError(err)
	case s.debug != nil || !s.binding.RunsMain || set.Name != None:
		return "", false, fmt.Errorf("%s: a bundle runs only the main function as it was built, without a debugger, a binding or patches: use a checkout", p.Dir)
	case p.Binary == "":
		return "", false, build.NewCompileError(errors.New(p.Problem))
	}
	return p.Binary, false, nil
}

// Fingerprint returns a hash of the subject's source code, patches, build tags, Go version and platform. Unlike Source,
// it is the same on every machine, and in a bundle.
func (s *Subject) Fingerprint() (string, error) {
	if s.binaries == nil {
		p, err := s.tree.bundled()
		return p.Fingerprint, err
	}
	patches := map[string][]byte{}
	for _, p := range s.Patches {
		patches[filepath.Base(p.Path)] = p.text
	}
	return s.binaries.Fingerprint(patches)
}

// Program builds the subject without starting it, and returns what a bundle needs of it, with absolute paths.
func (s *Subject) Program() (p bundle.BundledProgram, err error) {
	t := s.tree
	if s.binaries == nil {
		bundled, err := t.bundled()
		return *bundled, err
	}
	p.Dir = t.packageDir()
	if len(s.Patches) > 0 {
		return p, fmt.Errorf("%s: expected a tree without patches, found %s: apply them first", p.Dir, s.Patches[0].Path)
	}
	if p.Fingerprint, err = s.Fingerprint(); err != nil {
		return p, err
	}
	if p.Binary, _, err = s.build(Set{Name: None}); err != nil {
		return p, err
	}
	sources, err := s.binaries.Builder.Go.Sources()
	if err != nil {
		return p, err
	}
	for _, f := range sources {
		p.Sources = append(p.Sources, bundle.BundledFile(f))
	}
	p.Modules = modulesOf(s.binaries.Builder.Go)
	for _, dir := range p.Modules {
		for file := range crdFiles(dir, "") {
			p.CRDFiles = append(p.CRDFiles, file)
		}
	}
	packages, err := s.binaries.Builder.Go.ListPackages([]string{"-e"}, nil)
	p.Packages = map[string]string{}
	for i := range packages {
		listed := &packages[i]
		if !listed.Standard && listed.Dir != "" {
			p.Packages[listed.ImportPath] = listed.Dir
		}
		if listed.Module != nil && listed.Module.Main {
			for _, file := range listed.Files() {
				p.Inputs = append(p.Inputs, filepath.Join(listed.Dir, file))
			}
		}
	}
	return p, err
}
