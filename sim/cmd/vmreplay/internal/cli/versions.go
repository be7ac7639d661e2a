package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
)

// libraries are the modules whose version can change the result of a run.
var libraries = []string{"k8s.io/client-go", "kubevirt.io/api", "sigs.k8s.io/controller-runtime"}

// Versions returns the versions that can change the result of a run, one per entry.
func Versions() []string {
	own, deps := "unknown", map[string]string{}
	if info, ok := debug.ReadBuildInfo(); ok {
		own = info.Main.Version
		for _, m := range info.Deps {
			deps[m.Path] = m.Version
		}
	}
	all := []string{"vmreplay " + own, fmt.Sprintf("%s %s/%s", runtime.Version(), runtime.GOOS, runtime.GOARCH)}
	for _, path := range libraries {
		if v, ok := deps[path]; ok {
			all = append(all, path+" "+v)
		}
	}
	return all
}
