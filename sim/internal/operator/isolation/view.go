package isolation

import (
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A PodView is what a pod has of the user's variables and files.
type PodView struct {
	removed []string // the NAME=value pairs of the shell that the pod lacks
	hidden  []string // the files that the pod lacks
}

// NewView returns the view of a pod that needs the given files and folders, such as its source tree.
func NewView(needed ...string) *PodView {
	v := &PodView{}
	var private []string
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if slices.Contains(inherited, name) {
			continue
		}
		v.removed = append(v.removed, variable)
		if !mask.LeadsToCredential(name) || mask.IsListed(name) {
			continue
		}
		for _, path := range filepath.SplitList(value) { // KUBECONFIG is a list
			if info, err := os.Stat(path); err == nil && filepath.IsAbs(path) && info.Mode()&(os.ModeDir|os.ModeDevice) == 0 {
				private = append(private, filepath.Clean(path))
			}
		}
	}
	homes := []string{os.Getenv("HOME")}
	if u, err := user.Current(); err == nil { // some libraries take the home from the user database
		homes = append(homes, u.HomeDir)
	}
	for _, home := range homes {
		private = append(private, entries(home, ".")...)
	}
	// These folders hold the sockets of daemons and agents, and the token of a CI job that runs in a pod.
	private = slices.Concat(private, entries("/run", ""), entries("/var/run", ""))

	needed = resolved(slices.Concat(needed, filepath.SplitList(os.Getenv("PATH")), []string{os.TempDir()})...)
	for _, path := range private {
		holdsNeeded := slices.ContainsFunc(resolved(path), func(folder string) bool {
			return slices.ContainsFunc(needed, func(file string) bool { return strings.HasPrefix(file+"/", folder+"/") })
		})
		if !holdsNeeded && !slices.Contains(v.hidden, path) {
			v.hidden = append(v.hidden, path)
		}
	}
	return v
}

// entries returns the paths in a folder whose names have the prefix.
func entries(folder, prefix string) (paths []string) {
	all, _ := os.ReadDir(folder) // the pod cannot list such a folder either
	for _, e := range all {
		if strings.HasPrefix(e.Name(), prefix) && filepath.IsAbs(folder) {
			paths = append(paths, filepath.Join(folder, e.Name()))
		}
	}
	return paths
}

// resolved returns the absolute paths of existing files, as given and without symbolic links.
func resolved(paths ...string) (all []string) {
	for _, path := range paths {
		given, _ := filepath.Abs(path) // on failure, the empty path does not resolve
		if target, err := filepath.EvalSymlinks(given); err == nil {
			all = append(all, given, target)
		}
	}
	return all
}

// Environ turns the user's environment into the one in which a pod's process starts.
func (v *PodView) Environ(env []string) []string {
	env = slices.Clone(env)
	for _, variable := range v.removed {
		if i := slices.Index(env, variable); i >= 0 { // a second copy is vmreplay's own setting
			env = slices.Delete(env, i, i+1)
		}
	}
	return append(env, "HOME="+podHome, envHidden+"="+strings.Join(v.hidden, "\n"))
}
