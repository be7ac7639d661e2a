package coverage

import (
	"slices"
	"strings"
	"testing"
)

const triggeredCode = `package main

import (
	"net"

	api "example.com/api/v1"
	core "k8s.io/api/core/v1"
	listers "k8s.io/client-go/listers/core/v1"
)

type Gears struct{}

func (r *Gears) Reconcile(req Request) (Result, error) { child(); return Result{}, nil }
func (r *Gears) Setup() { builder().For(&api.Gear{}).WithEventFilter(filter{}) }
func child() { _ = core.Secret{}; shared() }
func shared() { println() }

type filter struct{}

func (filter) Update() bool { return true }

type Belts struct{}

func (r *Belts) Reconcile(req Request) (Result, error) { get(&api.Belt{}); shared(); return Result{}, nil }

type Controller struct {
	pods  listers.PodLister
	nodes listers.NodeLister
}

func work(q Queue, handle func(string)) { key, _ := q.Get(); handle(key); q.Done(key) }
func (c *Controller) syncPod(key string) { _ = net.IP{}; c.pods.Get(key); c.place() }
func (c *Controller) syncNode(key string) { c.nodes.Get(key) }
func (c *Controller) place() { c.nodes.List() }
func (c *Controller) onNode(obj any) { _ = obj.(*core.Node); enqueue() }
func enqueue() { println() }
func (c *Controller) collect() { client.CoreV1().Pods("").List() }
func flags() { println() }

func main() {
	flags()
	_ = api.Gear{}
	c := &Controller{}
	work(nil, c.syncPod)
	work(nil, c.syncNode)
	watch(c.onNode)
	watch(func(obj any) { _ = obj.(*core.Pod) })
	c.collect()
}
`

func TestKindsThatLeadToFunctions(t *testing.T) {
	p, _ := load(map[string]string{"main.go": triggeredCode})
	among := func(kinds string) func(string) bool {
		return func(kind string) bool { return slices.Contains(strings.Fields(kinds), kind) }
	}
	triggers := NewTriggers(p, among("Gear Belt IP Pod Node Secret"), among("Gear Belt IP"))
	for functions, want := range map[string]string{
		"child": "Gear", "shared": "Belt Gear", "Update": "Gear", "Setup": "Gear",
		"place": "Pod", "syncNode": "Node", "enqueue": "Node", "collect": "Pod",
		"shared place": "Belt Pod Gear", "flags": "?", "main child": "Gear ?",
	} {
		var positions []Position
		for _, f := range triggers.functions {
			if among(functions)(f.Name.Name) {
				positions = append(positions, p.position(f.Pos()))
			}
		}
		kinds, complete := triggers.Kinds(positions)
		if !complete {
			kinds = append(kinds, "?")
		}
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("%s: got %q, want %q", functions, got, want)
		}
	}
}
