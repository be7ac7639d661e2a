package installations

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/olm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// bundleInstallations returns the newest bundle of each operator, outside the examples.
func (s installationSearch) bundleInstallations() (all []*Installation) {
	seen := map[string]bool{}
	for _, v := range olm.Bundles(s.repo.Objects) {
		if seen[v.Name()] || s.repo.Locate(filepath.Dir(v.File)).IsExample() {
			continue
		}
		if i := s.bundle(v); i != nil {
			seen[v.Name()], all = true, append(all, i)
		}
	}
	return all
}

// bundleAt returns the newest bundle in a file, in a folder or in a folder directly below it, such as "manifests".
// It returns nil if there is none.
func (s installationSearch) bundleAt(path string) *Installation {
	for _, v := range olm.Bundles(s.repo.Objects) {
		if folder := filepath.Dir(v.File); path == v.File || path == folder || path == filepath.Dir(folder) {
			if i := s.bundle(v); i != nil {
				return i
			}
		}
	}
	return nil
}

// bundle returns the installation of a bundle, or nil if it has no workload, like the base from which a bundle is
// generated.
func (s installationSearch) bundle(v *olm.ServiceVersion) *Installation {
	w := workloads.Best(v.Deployments(), s.program)
	if w == nil {
		return nil
	}
	i := &Installation{Source: v.File, Objects: v.Installs(s.repo.FolderManifests(v.File)), Workload: w}
	if !v.IsInstallable() {
		i.Missing = []string{"a supported entry in the installModes of " + v.File + ": OLM would refuse the bundle, which is installed for all namespaces here"}
	}
	return i
}
