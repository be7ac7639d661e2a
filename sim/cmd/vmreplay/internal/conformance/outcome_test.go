package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An outcome is the result of a run, without the values that differ between equivalent runs.
type outcome struct {
	// failed are the names of the failed checks.
	failed []string
	// phases holds the sequence of status.phase values of each object whose phases are lifecycle
	// stages. A Deckhouse VM is not included: its phase summarizes what the controller last read,
	// and can skip values.
	phases map[string][]string
	// objects are the final states.
	objects map[string]any
}

// outcomeOf computes the outcome from the changes in a run's trace.
func outcomeOf(r *sim.Result) outcome {
	return outcomeAfter(r.Trace.Given, r.Trace.Steps, r.Failed())
}

// outcomeAfter returns the outcome of the given steps, which may be only the first ones of their run.
func outcomeAfter(given []engine.Change, steps []engine.Step, failed []string) outcome {
	changes := slices.Clone(given)
	for i := range steps {
		changes = append(changes, steps[i].Changes...)
	}
	n := namesIn(changes)
	o := outcome{failed: failed, phases: map[string][]string{}, objects: map[string]any{}}
	for _, c := range changes {
		id := n.of(c.Ref)
		if c.After == nil {
			delete(o.objects, id)
			if hasLifecyclePhases[c.Ref.Kind] {
				o.phases[id] = append(o.phases[id], "gone")
			}
			continue
		}
		content := c.After.Content()
		o.objects[id] = n.masked(content)
		if countsWrites[c.Ref.Kind] {
			delete(o.objects[id].(map[string]any)["metadata"].(map[string]any), "generation")
		}
		if phase := phaseOf(content); hasLifecyclePhases[c.Ref.Kind] && phase != "" && (len(o.phases[id]) == 0 || o.phases[id][len(o.phases[id])-1] != phase) {
			o.phases[id] = append(o.phases[id], phase)
		}
	}
	return o
}

var hasLifecyclePhases = map[string]bool{"Pod": true, "VirtualMachineInstance": true, "VirtualMachineInstanceMigration": true}

// countsWrites are the kinds with a status but no status subresource. Their generation also counts
// status writes, whose number depends on how many events a controller handles at once.
var countsWrites = map[string]bool{"VirtualMachineInstance": true}

func phaseOf(content map[string]any) string {
	status, _ := content["status"].(map[string]any)
	return textOf(status, "phase")
}

func textOf(m map[string]any, key string) string {
	s, _ := m[key].(string)
	return s
}

// names replaces random values, namely UIDs and generated names, with stable ones.
type names struct {
	replacer *strings.Replacer
}

// namesIn numbers the objects of each generateName in creation order, and names each UID after its
// object.
func namesIn(changes []engine.Change) names {
	stable := map[string]string{}
	count := map[string]int{}
	for _, c := range changes {
		if c.Before != nil || c.After == nil {
			continue
		}
		meta, _ := c.After.Content()["metadata"].(map[string]any)
		name, prefix := c.Ref.Name, textOf(meta, "generateName")
		if _, known := stable[name]; prefix != "" && !known {
			count[prefix]++
			stable[name] = fmt.Sprintf("%s#%d", prefix, count[prefix])
			name = stable[name]
		}
		if uid := textOf(meta, "uid"); uuid.MatchString(uid) { // UIDs set by a scenario are already stable
			stable[uid] = "uid of " + c.Ref.Kind + " " + name
		}
	}
	n := replacing(stable)
	for what, name := range stable { // some names contain a UID
		stable[what] = n.replacer.Replace(name)
	}
	return replacing(stable)
}

func replacing(stable map[string]string) names {
	var pairs []string
	for _, what := range slices.SortedFunc(maps.Keys(stable), longestFirst) {
		pairs = append(pairs, what, stable[what])
	}
	return names{strings.NewReplacer(pairs...)}
}

// longestFirst orders names so that each is replaced before its prefixes.
func longestFirst(a, b string) int {
	if len(a) != len(b) {
		return len(b) - len(a)
	}
	return strings.Compare(a, b)
}

func (n names) of(ref engine.Ref) string { return n.replacer.Replace(ref.String()) }

// masked returns an object without resourceVersions, managed fields, timestamps and container IDs.
func (n names) masked(v any) any {
	switch x := v.(type) {
	case map[string]any:
		out := make(map[string]any, len(x))
		for k, e := range x {
			if k != "resourceVersion" && k != "managedFields" {
				out[n.replacer.Replace(k)] = n.masked(e)
			}
		}
		return out
	case []any:
		out := make([]any, 0, len(x))
		for _, e := range x {
			out = append(out, n.masked(e))
		}
		return out
	case string:
		if strings.HasPrefix(x, "containerd://") && len(x) > 64 {
			return "container ID" // derived from the pod's UID
		}
		return timestamp.ReplaceAllString(n.replacer.Replace(x), "time")
	case int64:
		return float64(x) // convert to float64, like the decoded JSON elsewhere in this package
	}
	return v
}

// outcomeDifferences compares the outcome on a real server with the simulated one.
func outcomeDifferences(theirs, ours outcome) []difference {
	var all []difference
	if a, b := fmt.Sprint(theirs.failed), fmt.Sprint(ours.failed); a != b {
		all = append(all, difference{"failed checks", a, b})
	}
	for _, id := range slices.Sorted(maps.Keys(union(theirs.phases, ours.phases))) {
		if a, b := strings.Join(theirs.phases[id], ", "), strings.Join(ours.phases[id], ", "); a != b {
			all = append(all, difference{"phases of " + id, a, b})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(union(theirs.objects, ours.objects))) {
		all = append(all, diffValues(id+" ", theirs.objects[id], ours.objects[id])...)
	}
	return all
}

func union[V any](a, b map[string]V) map[string]V {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}
