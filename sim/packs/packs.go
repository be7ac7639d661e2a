// Package packs provides the products that ship with this module: KubeVirt, Kube-OVN and Deckhouse.
package packs

import (
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
)

// All returns the built-in packs, for sim.New.
func All() []sim.Pack { return packs.All() }

// Simulator returns the shared simulator with all built-in packs, scenarios and fixtures.
func Simulator() *sim.Simulator { return packs.Simulator() }
