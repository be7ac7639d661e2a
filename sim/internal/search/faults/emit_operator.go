package faults

import (
	"path/filepath"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// isInCache reports whether a folder is part of the user's cache. Only a finding in the cache may spell out what
// given.operator stands for, because those CRDs are in the cache too. Any other file must work on another machine.
func isInCache(dir string) bool {
	root, err := diskcache.Root()
	return err == nil && filepath.IsLocal(run.SeenFrom(root, dir))
}

// dropOperatorEvents handles the events that given.operator puts before those of a scenario's file. It lists the objects
// of the dropped ones under given.without, and returns the indexes that the other dropped events have in the file.
func dropOperatorEvents(root *yaml.Node, sc *scenario.Scenario, dropped []int) (own []int) {
	timeline := sc.Timeline
	added := len(timeline) - len(yamledit.Items(root, "timeline"))
	var without []string
	for _, i := range dropped {
		if i >= added {
			own = append(own, i-added)
		} else if apply, ok := timeline[i].Do.(*event.Apply); ok {
			without = append(without, jsonobj.String(apply.Object.Content, "kind")+"/"+jsonobj.String(apply.Object.Content, "metadata", "name"))
		}
	}
	if one := yamledit.Text(given(root), "without"); one != "" {
		yamledit.Set(given(root), "without", []string{one}, "")
	}
	if len(without) > 0 {
		yamledit.Append(given(root), "without", without, "")
	}
	return own
}
