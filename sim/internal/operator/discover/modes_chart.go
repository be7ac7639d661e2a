package discover

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/vmreplay/vmreplay/sim/lockstep"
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
func (ic *installedChart) modes(names *programNames, running *lockstep.Pod) (all []Mode) {
	c, err := loadChart(filepath.Join(ic.dir, ic.folder))
	if err != nil {
		return nil // unreachable: the chart was already rendered without an error
	}
	values := slices.DeleteFunc(switches("", c.Values, ""), func(value string) bool { return !isProposable(value) || !reachesContainer(c, value) })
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

// reachesContainer reports whether a template with containers may use a value.
func reachesContainer(c *chart.Chart, value string) bool {
	return slices.ContainsFunc(c.Templates, func(t *common.File) bool {
		lacks := func(name string) bool { return !bytes.Contains(t.Data, []byte("."+name)) }
		return bytes.Contains(t.Data, []byte("containers:")) && !slices.ContainsFunc(strings.Split(value, "."), lacks)
	})
}

// pod returns the operator's pod as the chart renders it with the named value set to true, or nil.
func (ic *installedChart) pod(names programNames, value string) *lockstep.Pod {
	r, err := renderStable(ic.dir, ic.folder, ic.values, value)
	if err != nil {
		return nil
	}
	names.deployment = ic.deployment
	w := bestWorkload(r.objects, &names)
	if w == nil {
		return nil
	}
	pod, _ := w.pod(r.objects)
	return &pod
}

// modeBetween returns the mode that turns one pod of the chart into another. It fails if adding arguments and
// variables is not enough, or if they would override what the user has set in the running pod. from and to may be
// nil.
func modeBetween(running, from, to *lockstep.Pod, name string) (_ Mode, ok bool) {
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
		if flagName(arg) != "" {
			name = flagName(arg)
		}
		groups[name] = append(groups[name], arg)
	}
	return groups
}
