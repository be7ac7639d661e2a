package discover

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// ChangesByValues describes how Options.Values change the way in which the chart starts the operator: its arguments, its
// variables and its namespace. isKnown is false if the chart does not install the operator without those values.
func ChangesByValues(o *Operator) (changes []string, isKnown bool) {
	if o.chart == nil {
		return nil, false
	}
	names := *workloads.NamesOf(o.Dir, o.Programs[0].Dir)
	plain := *o.chart
	plain.values = nil
	from, to := plain.pod(names, plain.switched), o.chart.pod(names, plain.switched)
	if from == nil || to == nil {
		return nil, false
	}
	before, after := settingsOf(from), settingsOf(to)
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if !slices.Equal(before[name], after[name]) {
			changes = append(changes, after[name]...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if after[name] == nil {
			changes = append(changes, "no "+before[name][0])
		}
	}
	return changes, true
}

// UnknownValues returns the keys of Options.Values that the chart does not know.
func UnknownValues(o *Operator) []helm.UnknownValue {
	if o.chart == nil || len(o.chart.values) == 0 {
		return nil
	}
	return helm.UnknownValues(o.chart.dir, o.chart.folder, o.chart.values)
}

// settingsOf returns the words that describe each flag of a pod, each variable and the namespace, under a key of their own.
func settingsOf(pod *agent.Pod) map[string][]string {
	all := map[string][]string{"namespace": {"the namespace " + pod.Namespace}}
	for flag, args := range flagGroups(pod.Args) {
		all["flag "+flag] = args
	}
	for name, value := range pod.Env {
		all["variable "+name] = []string{name + "=" + value}
	}
	return all
}
