package kubelet

import (
	"cmp"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// These are the field names of a container's probes.
const (
	startup   = "startupProbe"
	readiness = "readinessProbe"
	liveness  = "livenessProbe"
)

// health holds the times, relative to the container start, at which probe results change. They are
// computed in advance, so probes with an unchanged result take no steps and idle pods cost nothing.
type health struct {
	started, ready time.Duration // when the container becomes started and ready; each may be Never
	// These are the times at which the container turns unready, recovers and is killed. Each is 0
	// if that does not happen.
	unready, recovered, killed time.Duration
	killer                     string // the probe whose failure kills the container
}

func (g *group) health(is Behaviour) (h health) {
	if g.role() == initial {
		return health{ready: Never}
	}
	for _, c := range g.containers {
		h.started, h.ready = max(h.started, c.delay(startup)), max(h.ready, c.delay(readiness))
	}
	if is.Ready != nil {
		h.ready = *is.Ready
	}
	h.ready = later(h.ready, h.started)
	if is.Unhealthy != nil && g.withinRuns(is.Unhealthy.Times) {
		h.applyFailure(g.containers[0], is.Unhealthy)
	}
	return h
}

// applyFailure adds a period of failing probes, which can also delay startup and readiness.
func (h *health) applyFailure(c container, ill *Illness) {
	if c.has(startup) && ill.covers(h.started) {
		if at := ill.thresholdReached(c, startup, 0); at > 0 {
			*h = health{started: Never, ready: Never, killed: at, killer: startup}
			return
		}
		h.started = ill.recoveredAt(c, startup)
		h.ready = later(h.ready, h.started)
	}
	if c.has(readiness) && ill.covers(h.ready) {
		h.ready = ill.recoveredAt(c, readiness)
	}
	h.failAfterStart(c, ill)
}

// failAfterStart applies a period of failing probes to a container that has started.
func (h *health) failAfterStart(c container, ill *Illness) {
	h.killed, h.killer = ill.thresholdReached(c, liveness, h.started), liveness
	if at := ill.thresholdReached(c, readiness, h.ready); at > 0 && h.ready != Never {
		h.unready, h.recovered = at, max(0, ill.recoveredAt(c, readiness))
	}
}

func (ill *Illness) covers(at time.Duration) bool {
	return at >= ill.After && (ill.For == 0 || at < ill.After+ill.For)
}

// thresholdReached returns when a probe that is active from the given time reaches its
// failureThreshold, or 0 if it never does.
func (ill *Illness) thresholdReached(c container, probe string, from time.Duration) time.Duration {
	at := max(ill.After, from, c.delay(probe)) + c.periods(probe, "failureThreshold", 3)
	if !c.has(probe) || ill.For > 0 && at > ill.After+ill.For {
		return 0
	}
	return at
}

// recoveredAt returns when a probe reaches its successThreshold after the failures end.
func (ill *Illness) recoveredAt(c container, probe string) time.Duration {
	if ill.For == 0 {
		return Never
	}
	return ill.After + ill.For + c.periods(probe, "successThreshold", 1)
}

func (c container) delay(probe string) time.Duration {
	n, _ := fakekit.Int(c.spec, probe, "initialDelaySeconds")
	return seconds(n)
}

// periods returns how long a probe takes to reach a threshold.
func (c container) periods(probe, threshold string, usual int64) time.Duration {
	period, _ := fakekit.Int(c.spec, probe, "periodSeconds")
	n, _ := fakekit.Int(c.spec, probe, threshold)
	return seconds(cmp.Or(period, 10) * cmp.Or(n, usual))
}

// seconds converts n to a duration, capped at about 34 years. Users write huge numbers to mean
// "never", which would overflow.
func seconds(n int64) time.Duration { return time.Duration(min(n, 1<<30)) * time.Second }

func later(a, b time.Duration) time.Duration {
	if a == Never || b == Never {
		return Never
	}
	return max(a, b)
}

// scheduleProbes sets a timer for each change of a probe result in h.
func (g *group) scheduleProbes(h health) {
	if h.started > 0 {
		g.timer("passed its "+startup, h.started, func() {
			g.unblockNext()
			g.report(func(c map[string]any, _ time.Time) { c["started"] = true })
		})
	}
	g.scheduleReadiness("ready", h.ready, true)
	g.scheduleReadiness("failed its "+readiness, h.unready, false)
	g.scheduleReadiness("ready again", h.recovered, true)
	if h.killed > 0 {
		g.timer("failed its "+h.killer, h.killed, func() {
			own, _ := fakekit.Int(g.containers[0].spec, h.killer, "terminationGracePeriodSeconds")
			g.kill(cmp.Or(seconds(own), g.w.grace()), g.ended)
			if h.unready >= h.killed { // the readiness probe continues while the container stops
				g.scheduleReadiness("failed its "+readiness, max(h.unready-h.killed, time.Millisecond), false)
			}
		})
	}
}

// syncHeld lets containers that were never to be ready become ready, once the pod's labels select a Behaviour with a
// time. This models a server that the operator starts inside a running container, and then records in a label.
func (w *worker) syncHeld() {
	for _, g := range w.groups {
		if !g.held || g.stage != running {
			continue
		}
		if after := g.behaviour().Ready; after != nil && *after != Never {
			g.held = false
			g.scheduleReadiness("ready", max(*after, time.Millisecond), true)
		}
	}
}

func (g *group) scheduleReadiness(what string, after time.Duration, ready bool) {
	if after > 0 {
		g.timer(what, after, func() { g.report(func(c map[string]any, _ time.Time) { c["ready"] = ready }) })
	}
}
