// Package deckhouse is the pack for Deckhouse virtualization. It has Deckhouse's kinds and a model of the controller that
// creates a KubeVirt VirtualMachine for each Deckhouse one.
//
// deckhouse.md in this folder describes the behaviour that the pack imitates.
package deckhouse

import (
	"context"
	_ "embed"
	"fmt"
	"io/fs"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/machine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/eviction"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// binding is the source of the binding that runs Deckhouse's real VM controller
// (deckhouse.md#on-your-own-tree).
//
//go:embed binding.go.txt
var binding string

// Pack returns the Deckhouse pack. It requires the KubeVirt pack.
func Pack() simulator.Pack {
	return simulator.Pack{
		Name:        "deckhouse",
		Kinds:       kinds(),
		Funcs:       map[string]string{VirtualMachine: "dvm", v1alpha2.VirtualMachineClassKind: "dvmclass"},
		Controllers: []run.RunnableController{subject()},
		Bindings:    map[string]string{"deckhouse": binding},
		Protects:    protects,
		AfterDenial: eviction.Mark,
	}
}

func subject() run.RunnableController {
	s := run.RunnableController{Type: "deckhouse", Run: runController, About: map[string]string{}}
	for _, v := range machine.Variants() {
		s.Variants = append(s.Variants, string(v))
		s.About[string(v)] = v.About()
	}
	return s
}

// runController runs the model of the VM controller as one simulated process.
func runController(ctx context.Context, env *agent.Env, variant string) error {
	c, err := machine.New(simulator.RESTConfig(env), machine.Options{
		Variant: machine.Variant(variant),
		Logger:  simulator.Logger(env),
		NewQueue: func(name string, limiter machine.Limiter) machine.Queue {
			return simulator.PriorityQueue(env, name, limiter)
		},
	})
	if err != nil {
		return err
	}
	return c.Run(ctx)
}

// VirtualMachine is the name of Deckhouse's VirtualMachine kind in scenarios and traces. It
// includes the group because KubeVirt has a kind of the same name.
const VirtualMachine = "VirtualMachine.virtualization.deckhouse.io"

// kinds returns the kinds of the group virtualization.deckhouse.io, with the schemas from their
// CRDs.
func kinds() []apiserver.Resource { return crd.Merge(typed(), definedKinds()) }

// definedKinds reads the CRDs once, because every command asks for the pack several times.
var definedKinds = sync.OnceValue(func() []apiserver.Resource {
	names, err := fs.Glob(fixtures.FS, "deckhouse/crds/*.yaml")
	if err != nil {
		panic("deckhouse: " + err.Error())
	}
	var defined []apiserver.Resource
	for _, name := range names {
		text, err := fs.ReadFile(fixtures.FS, name)
		if err != nil {
			panic("deckhouse: " + err.Error())
		}
		kinds, err := crd.Read(text)
		if err != nil {
			panic(fmt.Sprintf("deckhouse: the CRD %s of this module cannot be used: %v", name, err))
		}
		defined = append(defined, kinds...)
	}
	return defined
})

func typed() []apiserver.Resource {
	group, version := v1alpha2.GroupVersion.Group, v1alpha2.GroupVersion.Version
	return []apiserver.Resource{
		{Group: group, Version: version, Plural: v1alpha2.VirtualMachineResource, Singular: "virtualmachine",
			Kind: v1alpha2.VirtualMachineKind, Key: VirtualMachine, ShortNames: []string{"vm"}, Namespaced: true, Status: true,
			New: func() runtime.Object { return new(v1alpha2.VirtualMachine) }},
		{Group: group, Version: version, Plural: v1alpha2.VirtualMachineClassResource, Singular: "virtualmachineclass",
			Kind: v1alpha2.VirtualMachineClassKind, ShortNames: []string{"vmclass"}, Status: true,
			New: func() runtime.Object { return new(v1alpha2.VirtualMachineClass) }},
	}
}
