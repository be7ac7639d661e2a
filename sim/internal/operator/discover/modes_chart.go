package discover

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// maxChartSwitches is how many boolean values of a chart are rendered, at most, to find modes.
const maxChartSwitches = 16

// chartModes returns a mode for each boolean value of the installation's chart that changes nothing in the
// operator's pod but its arguments or environment.
func (o *Operator) chartModes() (all []Mode) {
	if o.chart == "" {
		return nil
	}
	c, err := loadChart(filepath.Join(o.Dir, o.chart))
	if err != nil {
		return nil // unreachable: the chart was already rendered without an error
	}
	values := slices.DeleteFunc(switches("", c.Values, ""), func(value string) bool { return !isProposable(value) || !reachesContainer(c, value) })
	if len(values) == 0 {
		return nil
	}
	plain := o.chartPod("")
	for _, value := range values[:min(len(values), maxChartSwitches)] {
		if m, ok := o.modeBetween(plain, o.chartPod(value), value); ok {
			all = append(all, m)
		}
	}
	return all
}

// reachesContainer reports whether a template with containers may use a value.
func reachesContainer(c *chart.Chart, value string) bool {
	return slices.ContainsFunc(c.Templates, func(t *chart.File) bool {
		lacks := func(name string) bool { return !bytes.Contains(t.Data, []byte("."+name)) }
		return bytes.Contains(t.Data, []byte("containers:")) && !slices.ContainsFunc(strings.Split(value, "."), lacks)
	})
}

// chartPod returns the operator's pod if the named value of the chart is true, or nil.
func (o *Operator) chartPod(value string) *lockstep.Pod {
	r, err := renderStable(o.Dir, o.chart, value)
	if err != nil {
		return nil
	}
	names := o.repo.namesOf(&o.Programs[0])
	names.deployment = o.deployment
	w := bestWorkload(r.objects, names)
	if w == nil {
		return nil
	}
	pod, _ := w.pod(r.objects)
	return &pod
}

// modeBetween returns the mode that turns one pod of the chart into another. It fails if additions cannot do
// that, or if they would override what the user has set. The pods may be nil.
func (o *Operator) modeBetween(from, to *lockstep.Pod, name string) (_ Mode, ok bool) {
	if from == nil || to == nil || !maps.Equal(from.Files, to.Files) || !slices.Equal(from.Certificates, to.Certificates) {
		return Mode{}, false
	}
	m := newMode(name, nil, map[string]string{})
	before, after, current := flagGroups(from.Args), flagGroups(to.Args), flagGroups(o.Pod.Args)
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
		if !isProposable(variable) || o.Pod.Env[variable] != from.Env[variable] {
			return Mode{}, false
		}
		m.Env[variable] = value
	}
	return m, len(m.Args)+len(m.Env) > 0
}

// flagGroups returns the arguments by the name of the flag that they set or follow. Those before the first
// flag have the name "".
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
