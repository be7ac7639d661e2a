// Package ovn is the pack for Kube-OVN. It has fakes of the OVN northbound database and ovn-controller, and a model of the
// handler that updates a VM's port during a migration.
//
// kube-ovn.md in this folder describes the behaviour that the pack imitates.
package ovn

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/codec"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncni"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/migration"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// binding is the source of the binding that runs Kube-OVN's real controller
// (kube-ovn.md#on-your-own-tree).
//
//go:embed binding.go.txt
var binding string

// Pack returns the Kube-OVN pack. It requires the KubeVirt pack.
func Pack() simulator.Pack {
	return simulator.Pack{
		Name:   "ovn",
		Kinds:  northbound.Resources(),
		Funcs:  map[string]string{northbound.Kind: "port"},
		Fakes:  []fakekit.Definition{northbound.Fake, ovncni.Fake},
		Agents: []string{ovncni.Name},
		Systems: []simulator.System{{
			Name:   northbound.System,
			IsRead: northbound.IsRead,
			Call: func(api fakekit.API, op string, args []string) ([]byte, error) {
				return northbound.NewDB(api).Call(op, args)
			},
		}, {
			Name:   ovsdbstore.System,
			IsRead: ovsdbstore.IsRead,
			Start: func(api fakekit.API) func(op string, args []string) ([]byte, error) {
				return ovsdbstore.New(api).Call
			},
		}},
		Controllers: []run.RunnableController{subject()},
		Bindings:    map[string]string{"kube-ovn": binding},
	}
}

var skeleton = run.Skeleton{
	Process:  "kube-ovn-controller",
	Fixtures: []string{"ovn/vm-on-node-a", "ovn/pending-migration"},
	Event: `patch:
  kind: VirtualMachineInstanceMigration
  name: default/migration
  subresource: status
  merge: {status: {phase: Scheduling}}`,
	Seen: `vmim("default/migration").status.phase == "Scheduling"`,
}

func subject() run.RunnableController {
	s := run.RunnableController{Type: "kube-ovn", Run: runController, Skeleton: &skeleton, About: map[string]string{}}
	for _, v := range migration.Variants() {
		s.Variants = append(s.Variants, string(v))
		s.About[string(v)] = v.About()
	}
	return s
}

// runController runs the model of the migration handler as one simulated process.
func runController(ctx context.Context, env *agent.Env, variant string) error {
	c, err := migration.New(simulator.RESTConfig(env), client{env}, migration.Options{
		Variant:   migration.Variant(variant),
		Logger:    simulator.Logger(env),
		Codecs:    codec.Remember,
		Restarted: env.Restarted(),
		NewQueue: func(name string) workqueue.TypedRateLimitingInterface[string] {
			return simulator.Queue(env, name)
		},
	})
	if err != nil {
		return err
	}
	return c.Run(ctx)
}

// client implements the controller's OVN northbound client with calls to the simulation.
type client struct{ env *agent.Env }

func (c client) ListLogicalSwitchPorts(ctx context.Context, externalIDs map[string]string) ([]migration.LogicalSwitchPort, error) {
	var args []string
	for _, k := range slices.Sorted(maps.Keys(externalIDs)) {
		args = append(args, k+"="+externalIDs[k])
	}
	answer, err := c.env.Call(ctx, northbound.System, northbound.OpList, args...)
	if err != nil {
		return nil, err
	}
	var ports []migration.LogicalSwitchPort
	if err := json.Unmarshal(answer, &ports); err != nil {
		return nil, fmt.Errorf("answer of %s %s: %w", northbound.System, northbound.OpList, err)
	}
	return ports, nil
}

func (c client) SetMigrateOptions(ctx context.Context, port, source, target string) error {
	_, err := c.env.Call(ctx, northbound.System, northbound.OpSetMigrateOptions, port, source, target)
	return err
}

func (c client) ResetMigrateOptions(ctx context.Context, port, chassis string) error {
	_, err := c.env.Call(ctx, northbound.System, northbound.OpResetMigrateOptions, port, chassis)
	return err
}

func (c client) CleanMigrateOptions(ctx context.Context, port string) error {
	_, err := c.env.Call(ctx, northbound.System, northbound.OpCleanMigrateOptions, port)
	return err
}

func (c client) DeleteLogicalSwitchPort(ctx context.Context, port string) error {
	_, err := c.env.Call(ctx, northbound.System, northbound.OpDelete, port)
	return err
}
