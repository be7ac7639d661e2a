package history

import (
	"path/filepath"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// These are the files that generated scenarios load, relative to the parent of the scenarios' folder.
const (
	CRDFile          = "crds/kinds.yaml"
	InstallationFile = "fixtures/installation.yaml"
)

// TidyCRDs returns the first CRD of each kind, without the mistakes for which vmreplay would reject a CRD file.
func TidyCRDs(crds []objects.RepositoryObject) (all []map[string]any, _ error) {
	for i, d := range crds {
		if slices.ContainsFunc(crds[:i], func(first objects.RepositoryObject) bool { return objects.SameKind(first, d) }) {
			continue
		}
		tidy, err := crd.Tidy(d.Object)
		if err != nil {
			return nil, err
		}
		all = append(all, tidy)
	}
	return all, nil
}

// CRDYAML returns the content of CRDFile.
func CRDYAML(crds []objects.RepositoryObject) (text []byte, _ error) {
	tidy, err := TidyCRDs(crds)
	for _, d := range tidy {
		document, err := yaml.Marshal(d)
		if err != nil {
			return nil, err
		}
		text = append(append(text, "---\n"...), document...)
	}
	return text, err
}

// InstallationYAML returns the content of InstallationFile: a fixture with o.InitialObjects.
func InstallationYAML(o *discover.Operator) ([]byte, error) { return FixtureYAML(o.InitialObjects()) }

// FixtureYAML returns a fixture with some objects.
func FixtureYAML(all []objects.RepositoryObject) ([]byte, error) {
	var objects []any
	for _, object := range all {
		objects = append(objects, object.Object)
	}
	return yaml.Marshal(map[string]any{"apiVersion": "vmreplay/v1alpha1", "kind": "Fixture", "objects": objects})
}

// WriteCRDs writes CRDFile below dir.
func WriteCRDs(dir string, crds []objects.RepositoryObject) error {
	text, err := CRDYAML(crds)
	if err != nil {
		return err
	}
	return WriteFile(dir, CRDFile, text)
}

// WriteInstallation writes InstallationFile below dir.
func WriteInstallation(dir string, o *discover.Operator) error {
	text, err := InstallationYAML(o)
	if err != nil {
		return err
	}
	return WriteFile(dir, InstallationFile, text)
}

// WriteFile atomically replaces the file with the slash-separated name below dir, and creates its folder.
func WriteFile(dir, name string, text []byte) error {
	path := filepath.Join(dir, filepath.FromSlash(name))
	if err := wholefile.Folder(filepath.Dir(path)); err != nil {
		return err
	}
	return wholefile.Replace(path, text)
}
