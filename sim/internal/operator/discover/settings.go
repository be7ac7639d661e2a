package discover

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// settingKinds are the kinds of configuration objects that a program typically reads by name at
// startup.
var settingKinds = []string{"ConfigMap", "Secret", "Service", "ServiceAccount"}

// findSettings returns the repository's objects of the settingKinds, from all folders except examples. Those
// of the preferred folder come first.
func findSettings(repo *locations.Contents, preferred string) []objects.RepositoryObject {
	var first, others []objects.RepositoryObject
	for _, o := range repo.Objects {
		switch {
		case !slices.Contains(settingKinds, o.GetKind()) || repo.LocateObject(o).IsExample():
		case filepath.Dir(o.From) == preferred:
			first = append(first, o)
		default:
			others = append(others, o)
		}
	}
	return append(first, others...)
}

// InstallSettings adds an object that the repository has outside the chosen installation to Installed,
// together with the other settings of its folder: some projects are installed from several folders.
// It returns the folder and the number of added objects. The folder is "" if there is no such object.
func (o *Operator) InstallSettings(wanted engine.Ref) (folder string, added int) {
	i := slices.IndexFunc(o.settings, func(setting objects.RepositoryObject) bool {
		return setting.Ref() == wanted && objects.ValidateBuiltin(setting) == nil
	})
	if i < 0 {
		return "", 0
	}
	folder = filepath.Dir(o.settings[i].From)
	o.settings = slices.DeleteFunc(o.settings, func(setting objects.RepositoryObject) bool {
		if filepath.Dir(setting.From) != folder {
			return false
		}
		if !objects.Contains(o.Installed, &setting) && objects.ValidateBuiltin(setting) == nil {
			o.Installed = append(o.Installed, setting)
			added++
		}
		return true
	})
	return folder, added
}
