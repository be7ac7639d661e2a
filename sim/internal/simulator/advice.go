package simulator

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/run/state"
	"github.com/vmreplay/vmreplay/sim/story"
)

// adviceAbout returns an Advice, without its Kind, about requests to a target.
func adviceAbout(t story.Target) run.Advice {
	a := run.Advice{Subject: t.Host, Service: t.Service, Match: t.Match, Port: t.Port}
	switch {
	case t.Service != "":
		a.Subject = fmt.Sprintf("port %d of the Service %s", t.Port, t.Service)
	case t.Match != "":
		a.Subject = fmt.Sprintf("port %d of the pods with %s", t.Port, t.Match)
	}
	return a
}

// advice collects the advice of a finished run.
func (w *SimulatedCluster) advice() []run.Advice {
	containers := slices.SortedFunc(slices.Values(w.missingStubs), func(a, b run.Advice) int { return strings.Compare(a.Problem(), b.Problem()) })
	return slices.Concat(w.compiled.ignoredSettings, w.skippedWebhooks(), w.applications.advice(), w.systems.advice(), containers, w.rbacAdvice(), w.capabilityAdvice())
}

func (w *SimulatedCluster) capabilityAdvice() (all []run.Advice) {
	for _, c := range state.MissingCapabilities(w.Engine.Trace()) {
		all = append(all, run.Advice{Kind: run.MissingCapability, Subject: string(c)})
	}
	return all
}
