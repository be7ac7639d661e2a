package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/controllers"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/garbage"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/nodes"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/podgc"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/scheduler"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/volumes"
)

// Fakes returns the fakes and controllers for the components that every cluster has.
func Fakes() []fakekit.Definition {
	light := []fakekit.Definition{scheduler.Fake, kubelet.Fake, podgc.Fake, garbage.Fake, volumes.Fake, volumes.Protection,
		workloadsFake, namespacesFake, quotasFake, nodes.Fake}
	return append(light, controllers.Fakes()...)
}

// A Cluster holds the fakes (simulated cluster components) of one run.
type Cluster struct {
	site     *fakekit.Site
	settings map[string]string
	// running lists the fakes in the order in which they started.
	running []*running
	// cutSince records, by node, when its connection to the API server was cut.
	cutSince map[string]time.Duration
}

type running struct {
	fakekit.Definition
	process fakekit.Process
}

// New starts the named fakes. Their caches are filled from host.API. It fails for an unknown name,
// for an invalid setting, and if the server does not serve a kind that a fake watches.
func New(host fakekit.Host, all []fakekit.Definition, names []string, settings map[string]string) (*Cluster, error) {
	c := &Cluster{site: &fakekit.Site{Host: host}, settings: settings, cutSince: map[string]time.Duration{}}
	for _, name := range names {
		i := slices.IndexFunc(all, func(d fakekit.Definition) bool { return d.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown fake %q: want one of %s", name, strings.Join(Names(all), ", "))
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

// InOrder sorts fakes into their start order. A run must not depend on the order in which a
// scenario lists them.
func InOrder(all []fakekit.Definition) []fakekit.Definition {
	return slices.SortedStableFunc(slices.Values(all), func(a, b fakekit.Definition) int { return cmp.Compare(a.Stage, b.Stage) })
}

// Names returns the sorted names of the fakes.
func Names(all []fakekit.Definition) []string {
	var names []string
	for _, d := range all {
		names = append(names, d.Name)
	}
	slices.Sort(names)
	return names
}

func (c *Cluster) start(r *running) (err error) {
	if r.process, err = r.Start(c.site, c.settings); err != nil {
		return fmt.Errorf("fake %s: %w", r.Name, err)
	}
	return nil
}

// Crash kills the process of a fake component, given by its name in traces, such as
// "kube-scheduler". The process loses its state and stays down.
func (c *Cluster) Crash(process string) error {
	r, err := c.find(process)
	if err != nil {
		return err
	}
	r.process.Stop()
	return nil
}

// Restart crashes a process and starts it again with empty caches, so it sees every object as new.
func (c *Cluster) Restart(process string) error {
	r, err := c.find(process)
	if err != nil {
		return err
	}
	r.process.Stop()
	return c.start(r)
}

// find returns a process that can be killed. Its error is part of run hashes and must not be
// reworded.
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

// Stop kills all fakes.
func (c *Cluster) Stop() {
	for _, r := range c.running {
		r.process.Stop()
	}
}
