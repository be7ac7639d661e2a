package simulator

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// advice collects the advice of a finished run.
func (w *SimulatedCluster) advice() []run.Advice {
	return slices.Concat(w.compiled.ignoredSettings, w.skippedWebhooks(), w.stubs.Advice(), w.rbacAdvice(), w.capabilityAdvice())
}

func (w *SimulatedCluster) capabilityAdvice() (all []run.Advice) {
	for _, c := range state.MissingCapabilities(w.Engine.Trace()) {
		all = append(all, run.Advice{Kind: run.MissingCapability, Subject: string(c)})
	}
	return all
}

// skippedWebhooks returns advice about the webhooks that the API server skipped because nothing
// serves them.
func (w *SimulatedCluster) skippedWebhooks() []run.Advice {
	server, ok := w.API.(interface{ Skipped() []string })
	if !ok || len(server.Skipped()) == 0 {
		return nil
	}
	return []run.Advice{{Kind: run.SkippedWebhooks, Names: server.Skipped()}}
}
