package tree

import (
	"path/filepath"
	"slices"
	"strings"
)

// noDWARF omits the debug information, which stack traces do not need. That halves the link time.
const noDWARF = "-gcflags=all=-dwarf=false"

// rarelyRun are the patterns of generated packages that nearly every operator links, and in which a run spends next to no
// time. They take half of a first build, and compile a third faster without optimizations.
var rarelyRun = []string{
	"k8s.io/client-go/applyconfigurations/...", "k8s.io/client-go/informers/...", "k8s.io/client-go/kubernetes/typed/...",
	"k8s.io/client-go/listers/...", "k8s.io/api/.../v1alpha...", "k8s.io/api/.../v1beta...",
}

// leanFlags returns the flags that make a build faster, unless the user passes other flags to the same tool.
func (t *Tree) leanFlags() (flags []string) {
	if !t.userSetsFlag("-ldflags") {
		flags = append(flags, "-ldflags=-s -w")
	}
	if !t.userSetsFlag("-gcflags") {
		flags = append(flags, noDWARF)
		for _, pattern := range rarelyRun {
			flags = append(flags, "-gcflags="+pattern+"=-dwarf=false -N -l")
		}
	}
	return flags
}

// userSetsFlag reports whether GOFLAGS or the tree's flags set a build flag to another value than vmreplay would.
func (t *Tree) userSetsFlag(name string) bool {
	own := slices.DeleteFunc(append(t.goFlags(), t.Flags...), func(flag string) bool { return flag == noDWARF })
	return hasFlag(own, name)
}

// modFile returns the absolute path of the file that the go command reads instead of go.mod, or "".
func (t *Tree) modFile() string {
	file := flagValue(append(t.goFlags(), t.buildFlags()...), "modfile")
	if file == "" || filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(t.packageDir(), file)
}

// flagValue returns the last value of a flag among the flags of a go command. name has no dash.
func flagValue(flags []string, name string) (value string) {
	for i, flag := range flags {
		switch found, rest, hasValue := strings.Cut(flag, "="); {
		case found != "-"+name && found != "--"+name:
		case hasValue:
			value = rest
		case i+1 < len(flags):
			value = flags[i+1]
		}
	}
	return value
}

func hasFlag(flags []string, name string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool {
		return strings.HasPrefix("-"+strings.TrimLeft(flag, `-'"`), name)
	})
}
