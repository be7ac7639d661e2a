package northbound

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// ProcessName is the name of the one process that simulates the ovn-controllers of all nodes.
const ProcessName = "ovn-controller"

// Chassis simulates the ovn-controllers of all nodes. A chassis claims a port once the port's
// interface is plugged there and requested-chassis lists the chassis. If requested-chassis is not
// set, the current chassis keeps the port while the interface stays plugged there, and other
// chassis wait.
type Chassis struct {
	*fakekit.Fake
	ports   *fakekit.View[Port]
	plugged map[string][]string // port name -> chassis, in the order they were plugged
	claims  map[string]bool     // ports for which a write of the claiming chassis is in flight
	changed []func()
}

// NewChassis starts the ovn-controllers.
func NewChassis(h fakekit.Host) (*Chassis, error) {
	c := &Chassis{
		Fake:    fakekit.New(h, ProcessName),
		plugged: map[string][]string{}, claims: map[string]bool{},
	}
	var err error
	c.ports, err = fakekit.Watch(c.Fake, Kind, apiserver.WatchOptions{}, readPort, c.portChanged)
	if err != nil {
		return nil, err
	}
	c.ports.Index(byPod, func(p *Port) string { return p.ExternalIDs["pod"] })
	return c, nil
}

const byPod = "pod"

// OnChange registers f to be called whenever the result of Installed may have changed.
func (c *Chassis) OnChange(f func()) { c.changed = append(c.changed, f) }

// PortsOf returns the port names of a VMI or pod, given as "namespace/name".
func (c *Chassis) PortsOf(pod string) []string {
	var names []string
	for _, p := range c.ports.By(byPod, pod) {
		names = append(names, p.Name)
	}
	return names
}

// Plug adds a port's interface on a chassis, as CNI ADD does.
func (c *Chassis) Plug(port, chassis string) {
	if !slices.Contains(c.plugged[port], chassis) {
		c.plugged[port] = append(c.plugged[port], chassis)
		c.claim(port)
	}
}

// Unplug removes a port's interface from a chassis, as CNI DEL does.
func (c *Chassis) Unplug(port, chassis string) {
	c.plugged[port] = slices.DeleteFunc(c.plugged[port], func(n string) bool { return n == chassis })
	c.claim(port)
}

// Installed reports whether a port's flows are installed on a chassis, according to the
// ovn-controller's view of the database. CNI ADD polls for this (ovn-installed). If
// requested-chassis is "source,target", the flows can be installed on both.
func (c *Chassis) Installed(port, chassis string) bool {
	p := c.ports.Get(port)
	if p == nil || !slices.Contains(c.plugged[port], chassis) {
		return false
	}
	if len(p.Requested) == 0 {
		return p.Chassis == chassis
	}
	return p.allows(chassis)
}

func (c *Chassis) portChanged(ev fakekit.Event[Port]) {
	if ev.Old == nil && ev.New.Chassis != "" {
		// A port that is already claimed when first seen counts as plugged on that chassis, even if
		// Plug was never called for it.
		c.Plug(ev.Key, ev.New.Chassis)
	}
	c.claim(ev.Key)
	for _, f := range c.changed {
		f()
	}
}

// claim writes the port's current chassis to its row, if the row has a different one.
func (c *Chassis) claim(port string) {
	p := c.ports.Get(port)
	if p == nil || c.claims[port] {
		return
	}
	owner := c.owner(p)
	if owner == p.Chassis {
		return
	}
	c.claims[port] = true
	ref := engine.Ref{Kind: Kind, Name: port}
	write := c.PatchLive(ref, fakekit.String(p.Revision.Content(), "metadata", "uid"), "", func(content map[string]any) bool {
		if fakekit.String(content, "chassis") == owner {
			return false
		}
		fakekit.Set(content, owner, "chassis")
		return true
	})
	write.Detail = "chassis"
	c.Run([]fakekit.Write{write}, func(error) { delete(c.claims, port) })
}

// owner returns the chassis that should hold the port. During a migration, when two chassis are
// requested, the first one (the source) keeps it.
func (c *Chassis) owner(p *Port) string {
	has := func(chassis string) bool {
		return p.allows(chassis) && slices.Contains(c.plugged[p.Name], chassis)
	}
	if has(p.Chassis) {
		return p.Chassis
	}
	candidates := p.Requested
	if len(candidates) == 0 {
		candidates = c.plugged[p.Name]
	}
	for _, chassis := range candidates {
		if has(chassis) {
			return chassis
		}
	}
	return p.Chassis
}

type options struct {
	GatesReadiness bool `setting:"network.gatesReadiness" about:"whether a VM's pod waits for its OVN port before it becomes ready; false models a secondary interface"`
}

// Fake defines the fake ovn-controllers for use in scenarios.
var Fake = fakekit.Define(
	fakekit.Definition{Name: "ovn", Process: ProcessName, Stage: fakekit.Network, Logs: network{}.TimeoutLog("default/pod", "port", time.Minute)},
	options{GatesReadiness: true},
	func(s *fakekit.Site, o options) (fakekit.Process, error) {
		chassis, err := NewChassis(s.Host)
		if o.GatesReadiness {
			s.Offer(network{chassis})
		}
		return chassis, err
	},
)

// network is the pod network that the fake kubelet's CNI ADD waits for.
type network struct{ *Chassis }

// PortsOf returns the port names of a pod. A VM's ports are named after the VM, so the source and
// target pods of a migration share them (kubevirt.md#launcher-pods).
func (n network) PortsOf(pod *fakekit.Pod) []string {
	return n.Chassis.PortsOf(pod.Sibling(cmp.Or(facts.InstanceName(pod), pod.Ref.Name)))
}

// TimeoutLog returns what kube-ovn-cni logs when it gives up waiting for a port.
func (network) TimeoutLog(pod, port string, after time.Duration) []string {
	cause := fmt.Sprintf("ovs interface %s_h is not ready after %s", port, after)
	return []string{cause, fmt.Sprintf("configure nic eth0 for pod %s failed: %s", pod, cause)}
}
