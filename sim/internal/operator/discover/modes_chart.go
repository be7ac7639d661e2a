package discover

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// maxChartSwitches is how many boolean values of a chart are rendered, at most, to find modes.
const maxChartSwitches = 16

// An installedChart is the Helm chart that installs the operator. Rendering the chart with other values shows
// what else its users can turn on, such as a flag or more roles.
type installedChart struct {
	dir        string         // the root of the repository
	folder     string         // the chart's folder, relative to dir
	deployment string         // the name of the workload that runs the operator
	values     map[string]any // see Options.Values
	switched   string         // see installation.switched
}

// modes returns a mode for each boolean value of the chart that changes nothing in the operator's pod but its
// arguments or environment. running is the pod that the scenarios use, with the user's arguments.
func (ic *installedChart) modes(names *workloads.ProgramNames, running *agent.Pod) (all []Mode) {
	values := slices.DeleteFunc(helm.ContainerSwitches(filepath.Join(ic.dir, ic.folder)), func(value string) bool { return !isProposable(value) })
	if len(values) == 0 {
		return nil
	}
	byDefault := ic.pod(*names, "")
	for _, value := range values[:min(len(values), maxChartSwitches)] {
		if m, ok := modeBetween(running, byDefault, ic.pod(*names, value), value); ok {
			all = append(all, m)
		}
	}
	return all
}

// pod returns the operator's pod as the chart renders it with the named value set to true, or nil.
func (ic *installedChart) pod(names workloads.ProgramNames, value string) *agent.Pod {
	r, err := helm.RenderWith(ic.dir, ic.folder, ic.values, value)
	if err != nil {
		return nil
	}
	names.Deployment = ic.deployment
	w := workloads.Best(r.Objects, &names)
	if w == nil {
		return nil
	}
	pod, _ := w.Pod(r.Objects)
	return &pod
}

// modeBetween returns the mode that turns one pod of the chart into another. It fails if adding arguments and
// variables is not enough, or if they would override what the user has set in the running pod. from and to may be
// nil.
func modeBetween(running, from, to *agent.Pod, name string) (_ Mode, ok bool) {
	if from == nil || to == nil || !maps.Equal(from.Files, to.Files) || !slices.Equal(from.Certificates, to.Certificates) ||
		!slices.Equal(from.CertificateFiles, to.CertificateFiles) {
		return Mode{}, false
	}
	m := newMode(name, nil, map[string]string{})
	before, after, current := flagGroups(from.Args), flagGroups(to.Args), flagGroups(running.Args)
	for _, flag := range slices.Sorted(maps.Keys(before)) {
		if after[flag] == nil {
			return Mode{}, false
		}
	}
	for _, flag := range slices.Sorted(maps.Keys(after)) {
		if slices.Equal(after[flag], before[flag]) {
			continue
		}
		if flag == "" || !isProposable(flag) || !slices.Equal(current[flag], before[flag]) {
			return Mode{}, false
		}
		m.Args = append(m.Args, after[flag]...)
	}
	for variable, value := range to.Env {
		if value == from.Env[variable] {
			continue
		}
		if !isProposable(variable) || running.Env[variable] != from.Env[variable] {
			return Mode{}, false
		}
		m.Env[variable] = value
	}
	return m, len(m.Args)+len(m.Env) > 0
}

// flagGroups groups arguments by the name of the flag that they set or follow. For example, "run --port 80" has
// the group "port" with "--port" and "80", and the group "" with "run".
func flagGroups(args []string) map[string][]string {
	groups, name := map[string][]string{}, ""
	for _, arg := range args {
		if commandline.FlagName(arg) != "" {
			name = commandline.FlagName(arg)
		}
		groups[name] = append(groups[name], arg)
	}
	return groups
}
