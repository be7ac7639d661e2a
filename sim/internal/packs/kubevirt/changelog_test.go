package kubevirt_test

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A changeLog records the changes to a VM, its VMI and its pods, one timestamped line each, such as
// "5.013s instance Failed".
type changeLog struct {
	w     *world
	lines []string
}

// recordChanges starts a changeLog.
func (w *world) recordChanges() *changeLog {
	c := &changeLog{w: w}
	w.API.Observe(func(ch change) {
		var before, after map[string]any
		if ch.Before != nil {
			before = ch.Before.Content()
		}
		if ch.After != nil {
			after = ch.After.Content()
		}
		switch ch.Ref.Kind {
		case facts.KindVM:
			c.differ("requests ", requestsOf(before), requestsOf(after))
			c.differ("shows ", field(before, "status", "printableStatus"), field(after, "status", "printableStatus"))
		case facts.KindVMI:
			c.life("instance", before, after)
		case fakekit.KindPod:
			c.life("pod", before, after)
		}
	})
	return c
}

func (c *changeLog) life(what string, before, after map[string]any) {
	switch {
	case before == nil:
		c.add(what + " created, zone " + field(after, "spec", "nodeSelector", "zone"))
		return
	case after == nil:
		c.add(what + " gone")
		return
	case field(before, "metadata", "deletionTimestamp") == "-" && field(after, "metadata", "deletionTimestamp") != "-":
		c.add(what + " in deletion")
	}
	c.differ(what+" ", field(before, "status", "phase"), field(after, "status", "phase"))
	c.differ(what+" zone ", field(before, "spec", "nodeSelector", "zone"), field(after, "spec", "nodeSelector", "zone"))
}

func (c *changeLog) differ(what, before, after string) {
	if before != after {
		c.add(what + after)
	}
}

func (c *changeLog) add(line string) {
	c.lines = append(c.lines, c.w.Engine.Elapsed().String()+" "+line)
}

// field returns the string at path, or "-" if there is none.
func field(content map[string]any, path ...string) string {
	if s := fakekit.String(content, path...); s != "" {
		return s
	}
	return "-"
}

func requestsOf(vm map[string]any) string {
	var actions []string
	for _, r := range facts.StateChanges(vm) {
		actions = append(actions, r.Action)
	}
	if len(actions) == 0 {
		return "none"
	}
	return strings.Join(actions, ", ")
}
