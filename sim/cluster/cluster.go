package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cluster/controllers"
	"github.com/vmreplay/vmreplay/sim/cluster/garbage"
	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/nodes"
	"github.com/vmreplay/vmreplay/sim/cluster/podgc"
	"github.com/vmreplay/vmreplay/sim/cluster/scheduler"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/cluster/volumes"
)

// StandIns are those for the parts that every cluster has.
func StandIns() []standin.Definition {
	light := []standin.Definition{scheduler.StandIn, kubelet.StandIn, podgc.StandIn, garbage.StandIn, volumes.StandIn, volumes.Protection,
		workloadsStandIn, namespacesStandIn, quotasStandIn, nodes.StandIn}
	return append(light, controllers.StandIns()...)
}

// A Cluster is the stand-ins of one run.
type Cluster struct {
	site     *standin.Site
	settings map[string]string
	// running are those that play along, in the order of their start.
	running []*running
}

type running struct {
	standin.Definition
	process standin.Process
}

// New starts those of the stand-ins that are named. Their caches fill from what
// host.API holds by then and later. It fails for an unknown name, for a wrong value
// of a setting, and if the server does not serve a kind that a stand-in watches.
func New(host standin.Host, all []standin.Definition, names []string, settings map[string]string) (*Cluster, error) {
	c := &Cluster{site: &standin.Site{Host: host}, settings: settings}
	for _, name := range names {
		i := slices.IndexFunc(all, func(d standin.Definition) bool { return d.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("no stand-in %q: there are %s", name, strings.Join(Names(all), ", "))
		}
	}
	for _, d := range InOrder(all) {
		if !slices.Contains(names, d.Name) {
			continue
		}
		r := &running{Definition: d}
		if err := c.start(r); err != nil {
			c.Stop()
			return nil, err
		}
		c.running = append(c.running, r)
	}
	return c, nil
}

// InOrder are stand-ins in the order of their start: a run must not depend on the
// order in which a story names them.
func InOrder(all []standin.Definition) []standin.Definition {
	return slices.SortedStableFunc(slices.Values(all), func(a, b standin.Definition) int { return cmp.Compare(a.Stage, b.Stage) })
}

// Names are the names of stand-ins, sorted.
func Names(all []standin.Definition) []string {
	var names []string
	for _, d := range all {
		names = append(names, d.Name)
	}
	slices.Sort(names)
	return names
}

func (c *Cluster) start(r *running) (err error) {
	if r.process, err = r.Start(c.site, c.settings); err != nil {
		return fmt.Errorf("stand-in %s: %w", r.Name, err)
	}
	return nil
}

// Crash kills a stand-in's process, given by the name in decision points: it
// forgets everything and stays down.
func (c *Cluster) Crash(process string) error {
	r, err := c.find(process)
	if err != nil {
		return err
	}
	r.process.Stop()
	return nil
}

// Restart is Crash, and then a start with empty caches: every object is seen as
// new.
func (c *Cluster) Restart(process string) error {
	r, err := c.find(process)
	if err != nil {
		return err
	}
	r.process.Stop()
	return c.start(r)
}

// find finds a process that can be killed.
func (c *Cluster) find(process string) (*running, error) {
	var can []string
	for _, r := range c.running {
		if !r.Crashes() {
			continue
		}
		if r.Process == process {
			return r, nil
		}
		can = append(can, r.Process)
	}
	return nil, fmt.Errorf("no stand-in process %q that can be killed: in this run there are %s", process, cmp.Or(strings.Join(can, ", "), "none"))
}

// Stop kills all stand-ins.
func (c *Cluster) Stop() {
	for _, r := range c.running {
		r.process.Stop()
	}
}
