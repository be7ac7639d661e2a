package diagnose

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Crowding describes the pods that find no node at the end of a run, and that must keep apart from each other or request
// resources. The replicas of a database often have such a rule or such a size, which a cluster of one node cannot satisfy.
type Crowding struct {
	// Waiting counts those pods, and Placed the pods of any sort that have a node.
	Waiting, Placed int
	// TopologyKeys are the node labels in which the nodes of the waiting pods must differ.
	TopologyKeys []string
	// NodeSelector holds the labels that the waiting pods require of a node.
	NodeSelector map[string]string
}

// CrowdingOf returns the crowding at the end of a run.
func CrowdingOf(run *engine.Trace) Crowding {
	pods := map[string]engine.Revision{}
	eachChange(run, func(_ string, c *engine.Change) {
		if c.Ref.Kind == "Pod" {
			pods[c.Ref.Key()] = c.After
		}
	})
	c := Crowding{NodeSelector: map[string]string{}}
	for _, key := range slices.Sorted(maps.Keys(pods)) {
		if pods[key] != nil {
			c.add(pods[key].Content())
		}
	}
	slices.Sort(c.TopologyKeys)
	c.TopologyKeys = slices.Compact(c.TopologyKeys)
	return c
}

func (c *Crowding) add(pod map[string]any) {
	spec := jsonobj.Map(pod, "spec")
	if jsonobj.String(spec, "nodeName") != "" {
		c.Placed++
		return
	}
	rules := slices.Concat(
		jsonobj.Items(spec, "affinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution"),
		jsonobj.Items(spec, "topologySpreadConstraints"),
	)
	rules = slices.DeleteFunc(rules, func(rule map[string]any) bool { return rule["whenUnsatisfiable"] == "ScheduleAnyway" })
	requests := slices.ContainsFunc(jsonobj.Items(spec, "containers"), func(container map[string]any) bool {
		return len(jsonobj.Map(container, "resources", "requests")) > 0
	})
	if len(rules) == 0 && !requests || jsonobj.Condition(pod, "PodScheduled")["status"] != "False" {
		return
	}
	c.Waiting++
	for _, rule := range rules {
		c.TopologyKeys = append(c.TopologyKeys, jsonobj.String(rule, "topologyKey"))
	}
	for label := range jsonobj.Map(spec, "nodeSelector") {
		c.NodeSelector[label] = jsonobj.String(spec, "nodeSelector", label)
	}
}
