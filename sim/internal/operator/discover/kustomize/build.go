package kustomize

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Build builds a folder of the repository dir without using the network. omitted has a
// message for each remote entry or Helm chart that was left out.
func Build(dir, folder string) (all []objects.RepositoryObject, omitted []string, err error) {
	if err := checkResourcesExist(dir, folder, map[string]bool{}); err != nil {
		return nil, nil, err
	}
	// Kustomize would take a relative path such as github.com/a/b for a git address.
	root, err := filesys.ConfirmDir(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		return nil, nil, err
	}
	disk := &offlineFS{FileSystem: filesys.MakeFsOnDisk(), root: root.String()}
	if all, ok := buildFolded(disk, root.Join(folder), folder); ok {
		return all, disk.omitted, nil
	}
	text, err := runKustomize(disk, root.Join(folder))
	return objects.Parse(folder, text), disk.omitted, err
}

// buildFolded builds the folder at path without showing kustomize the schemas of CRDs. It returns false if the result
// could differ from that of a plain build.
func buildFolded(disk filesys.FileSystem, path, folder string) ([]objects.RepositoryObject, bool) {
	folding := &foldingFS{FileSystem: disk, patched: map[string]bool{}}
	for known := -1; known < len(folding.patched); { // kustomize reads a patch after the CRD that it changes
		known, folding.blocks = len(folding.patched), map[string][]byte{}
		if text, err := runKustomize(folding, path); err == nil && known == len(folding.patched) {
			return folding.unfold(folder, text)
		}
	}
	return nil, false
}

func runKustomize(disk filesys.FileSystem, path string) ([]byte, error) {
	defer func(kept *os.File) { os.Stderr = kept }(os.Stderr)
	os.Stderr = nil // kustomize prints deprecation warnings there, which do not concern vmreplay's user
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = types.LoadRestrictionsNone
	made, err := krusty.MakeKustomizer(options).Run(disk, path)
	if err != nil {
		return nil, err
	}
	return made.AsYaml()
}

// checkResourcesExist returns an error that names the first missing resource of a kustomization,
// such as a file that the project generates. Kustomize itself takes seconds to fail, and its error
// lists every step on the way.
func checkResourcesExist(dir, folder string, seen map[string]bool) error {
	var k types.Kustomization
	var file string
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if text, err := os.ReadFile(filepath.Join(dir, folder, name)); err == nil {
			if file = filepath.Join(folder, name); yaml.Unmarshal(text, &k) != nil {
				return nil //nolint:nilerr // kustomize reports the syntax error
			}
		}
	}
	k.FixKustomization() // moves the entries of deprecated fields, such as bases, to the current fields
	seen[folder] = true
	for _, entry := range slices.Concat(k.Resources, k.Components) {
		at := filepath.Join(folder, entry)
		switch info, err := os.Stat(filepath.Join(dir, at)); {
		case seen[at] || filepath.IsAbs(entry) || IsRemoteAddress(entry):
		case err != nil:
			return fmt.Errorf("%s lists %s, which does not exist", file, entry)
		case info.IsDir():
			if err := checkResourcesExist(dir, at, seen); err != nil {
				return err
			}
		}
	}
	return nil
}
