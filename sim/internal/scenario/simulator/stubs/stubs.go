// Package stubs answers for what a scenario declares outside the cluster: external systems, applications in pods,
// commands and logs of containers, webhooks, and replaced functions.
package stubs

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// ScenarioStubs answers for everything outside the cluster that the section given of a scenario declares, during one run.
type ScenarioStubs struct {
	given  *scenario.Given
	engine *engine.Engine
	api    WritableAPI
	state  PodsAndOwners
	nodes  FaultyNodes
	post   protocol.Post // calls a process's HTTP server; nil outside a lockstep run

	systems      *systemStubs
	applications *applications
	functions    *replacedFunctions

	missingStubs []run.Advice // commands and logs that no stub answered
	// Use records what the run has asked for, and which stubs have answered.
	Use run.StubUse
}

// WritableAPI is the API server, which stores the records of stubbed REST collections.
type WritableAPI interface {
	fakekit.API
	Observe(func(engine.Change))
}

// PodsAndOwners shows the objects through which an address leads to a pod.
type PodsAndOwners interface {
	Get(ref engine.Ref) (*apiserver.Object, error)
	List(kind, namespace string) []*apiserver.Object
}

// FaultyNodes are the fakes of the cluster's nodes.
type FaultyNodes interface {
	DisconnectedFor(node string) time.Duration
	FailContainers(pod string) bool
}

// New returns the stubs of a run. The API server and the engine are created with the stubs' methods, and the nodes
// after that, so Start and SetNodes supply the three later.
func New(given *scenario.Given) *ScenarioStubs { return &ScenarioStubs{given: given} }

// Start must precede the first write, which the stubs observe.
func (s *ScenarioStubs) Start(e *engine.Engine, api WritableAPI, objects PodsAndOwners) {
	s.engine, s.api, s.state = e, api, objects
	s.systems, s.applications, s.functions = newSystemStubs(s), newApplications(s), newReplacedFunctions(s)
}

// SetNodes must precede the first request.
func (s *ScenarioStubs) SetNodes(nodes FaultyNodes) { s.nodes = nodes }

// Connect lets the stubs call the processes of the run.
func (s *ScenarioStubs) Connect(post protocol.Post) { s.post = post }

// CloseDisconnected closes the connections to applications that an outage has broken.
func (s *ScenarioStubs) CloseDisconnected() { s.applications.closeDisconnected() }

// BrokenFake says why the fake of a function is broken, or is "". Such a run has no verdict.
func (s *ScenarioStubs) BrokenFake() string { return s.functions.failure }

// Advice names the broken applications, and the requests, commands and logs that no stub has answered.
func (s *ScenarioStubs) Advice() []run.Advice {
	containers := slices.SortedFunc(slices.Values(s.missingStubs), func(a, b run.Advice) int { return strings.Compare(a.Problem(), b.Problem()) })
	return slices.Concat(s.applications.advice(), s.systems.advice(), containers)
}
