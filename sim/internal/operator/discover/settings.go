package discover

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// settingKinds are the kinds of configuration objects that a program typically reads by name at
// startup.
var settingKinds = []string{"ConfigMap", "Secret", "Service", "ServiceAccount"}

// settings returns the repository's objects of the settingKinds, from all folders except examples. Those
// of the preferred folder come first.
func (repo *repository) settings(preferred string) []RepositoryObject {
	var first, others []RepositoryObject
	for _, o := range repo.objects {
		switch {
		case !slices.Contains(settingKinds, o.GetKind()) || repo.locateObject(o).isExample():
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
	i := slices.IndexFunc(o.settings, func(setting RepositoryObject) bool { return setting.Ref() == wanted && validateBuiltin(setting) == nil })
	if i < 0 {
		return "", 0
	}
	folder = filepath.Dir(o.settings[i].From)
	o.settings = slices.DeleteFunc(o.settings, func(setting RepositoryObject) bool {
		if filepath.Dir(setting.From) != folder {
			return false
		}
		if !containsObject(o.Installed, &setting) && validateBuiltin(setting) == nil {
			o.Installed = append(o.Installed, setting)
			added++
		}
		return true
	})
	return folder, added
}
