package catalog

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/version"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

// A server emulates the Kubernetes release of the goroutine that creates it, and every goroutine that uses the server
// must have that release too. See package emulation.

// GitVersion is the version that the server reports. It does not follow the patch releases of Kubernetes' code in this program,
// because saved findings hold it.
const GitVersion = "v1.37.2"

// ServedIn returns the resources without the built-in kinds that a later version has introduced. kube-apiserver's
// emulation reads the same generated method.
func ServedIn(v kubeversion.Version, resources []kind.Resource) []kind.Resource {
	if v.IsNewest() {
		return resources
	}
	return slices.DeleteFunc(slices.Clone(resources), func(r kind.Resource) bool { return isNewerThan(v, r) })
}

func isNewerThan(v kubeversion.Version, r kind.Resource) bool {
	if r.New == nil {
		return false
	}
	lifecycle, ok := r.New().(interface{ APILifecycleIntroduced() (major, minor int) })
	if !ok {
		return false
	}
	_, minor := lifecycle.APILifecycleIntroduced()
	return minor > v.Minor()
}

// versionInfo returns the content of /version. A real server that emulates names its binary's version there. This one
// stands in for the older binary, because operators choose their features by these fields.
func versionInfo(v kubeversion.Version) version.Info {
	info := version.Info{Major: "1", Minor: strconv.Itoa(v.Minor()), GitVersion: GitVersion,
		GitTreeState: "clean", GoVersion: "go1.26", Compiler: "gc", Platform: "linux/amd64"}
	if !v.IsNewest() {
		info.GitVersion = "v" + v.String() + ".0"
	}
	return info
}
