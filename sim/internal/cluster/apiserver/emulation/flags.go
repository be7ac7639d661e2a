package emulation

import (
	"strconv"
	"strings"

	"k8s.io/component-base/featuregate"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

const gatesFlag = "--feature-gates="

// ForServer returns the release of a kube-apiserver with a version and flags, and the flags that the release does not settle.
func ForServer(v kubeversion.Version, args []string) (r Release, remaining []string) {
	r.Version = v
	for _, arg := range args {
		if settings, ok := strings.CutPrefix(arg, gatesFlag); ok {
			arg = gatesFlag + r.setGates(settings)
		}
		asked := kubeversion.Infer(kubeversion.EnvtestHints{Args: []string{arg}})
		namesVersion := asked == kubeversion.VersionChoice{Version: v, Source: kubeversion.FromEmulatedVersion}
		if arg != gatesFlag && !namesVersion {
			remaining = append(remaining, arg)
		}
	}
	return r, remaining
}

// setGates applies the settings that give a gate its default of this release or of the newest, such as ImageVolume=true
// in 1.34. It returns the other settings, whose behaviour the simulated server may lack.
func (r *Release) setGates(settings string) string {
	own := globalsOf(r.Version).gates.GetAll()
	newest := globalsOf(kubeversion.Version{}).gates.GetAll()
	var remaining []string
	for setting := range strings.SplitSeq(settings, ",") {
		name, value, _ := strings.Cut(setting, "=")
		gate := featuregate.Feature(strings.TrimPrefix(strings.TrimSpace(name), "kube:"))
		enabled, err := strconv.ParseBool(strings.TrimSpace(value))
		spec, known := own[gate]
		switch valid := known && err == nil; {
		case valid && enabled == spec.Default:
		case valid && enabled == newest[gate].Default:
			r.newestGates += "," + string(gate) + ","
		default:
			remaining = append(remaining, setting)
		}
	}
	return strings.Join(remaining, ",")
}
