package realtime

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// Binaries is a directory with the programs kube-apiserver and etcd.
type Binaries string

const howToGetServers = "to get the servers, leave KUBEBUILDER_ASSETS unset, and run: go run sigs.k8s.io/controller-runtime/tools/setup-envtest@latest use"

// FindBinaries returns the directory that KUBEBUILDER_ASSETS names, or else the newest one in setup-envtest's store.
func FindBinaries() (Binaries, error) {
	if dir := Binaries(os.Getenv("KUBEBUILDER_ASSETS")); dir != "" {
		if missing := dir.missing(); missing != "" {
			return "", fmt.Errorf("KUBEBUILDER_ASSETS: expected a directory with kube-apiserver and etcd, found no %s in %s; %s", missing, dir, howToGetServers)
		}
		absolute, err := filepath.Abs(string(dir))
		return Binaries(absolute), err
	}
	store := filepath.Join(cmp.Or(os.Getenv("XDG_DATA_HOME"), filepath.Join(os.Getenv("HOME"), ".local", "share")), "kubebuilder-envtest", "k8s")
	entries, _ := os.ReadDir(store) // a missing store is an empty one
	var found []*version.Version
	for _, e := range entries {
		number, fits := strings.CutSuffix(e.Name(), "-"+runtime.GOOS+"-"+runtime.GOARCH)
		if v, err := version.ParseSemantic(number); fits && err == nil && Binaries(filepath.Join(store, e.Name())).missing() == "" {
			found = append(found, v)
		}
	}
	if len(found) == 0 {
		return "", fmt.Errorf("expected kube-apiserver and etcd in KUBEBUILDER_ASSETS or in %s, found neither; %s", store, howToGetServers)
	}
	newest := slices.MaxFunc(found, func(a, b *version.Version) int {
		order, _ := a.Compare(b.String()) // b has been parsed
		return order
	})
	return Binaries(filepath.Join(store, newest.String()+"-"+runtime.GOOS+"-"+runtime.GOARCH)), nil
}

// missing returns the name of a program that the directory lacks, or "".
func (a Binaries) missing() string {
	for _, name := range []string{"kube-apiserver", "etcd"} {
		if info, err := os.Stat(filepath.Join(string(a), name)); err != nil || info.IsDir() {
			return name
		}
	}
	return ""
}
