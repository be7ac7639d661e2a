package deckhouse

import (
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/eviction"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// protects models KubeVirt's eviction webhook with the default strategy that Deckhouse configures for the whole cluster
// (kubevirt.md#evictions). Every run has all packs, so only a Deckhouse VM shows that the cluster is Deckhouse's.
func protects(state simulator.State, pod map[string]any) string {
	if len(state.List(VirtualMachine, "")) == 0 {
		return ""
	}
	return eviction.Denial(state, pod, kubevirtv1.EvictionStrategyLiveMigrate)
}
