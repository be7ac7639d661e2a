package engine

import (
	"strings"
	"time"
)

// A run with many objects has many steps, but few with the same Point.Name. Each distinct name
// therefore raises the step limit by stepsPerName, up to maxLimitFactor times Limits.Steps.
const (
	stepsPerName   = 3
	maxLimitFactor = 10
	// readFactor multiplies Limits.PerKey for gets. Some controllers fetch their configuration
	// object once for each setting, hundreds of times at startup.
	readFactor = 3
)

// withinLimits reports whether the decision may be executed under Config.Limits. If not, it stops
// the run, so that a hot loop ends as a failure instead of running forever.
func (e *Engine) withinLimits(it *item) bool {
	if len(e.trace.Steps) >= e.stepLimit() {
		e.end(Stop{Cause: StopBudget, Point: it.point})
		return false
	}
	if e.bytesWritten > e.cfg.Limits.Bytes {
		e.end(Stop{Cause: StopBudget, Point: it.point, Bytes: e.cfg.Limits.Bytes})
		return false
	}
	name := it.point
	most := e.cfg.Limits.PerKey
	switch {
	case name.Verb == "get":
		most *= readFactor
	case name.Verb == "create" && !strings.Contains(name.Object, "/"): // with generateName, each create is a different object
		most *= maxLimitFactor
	}
	if often := it.counter.increment(e.now); often > most && name.Verb != VerbDeliver && name.Process != User {
		e.end(Stop{Cause: StopHotLoop, Point: it.point})
		return false
	}
	return true
}

// stepLimit returns how many steps the run may take. A loop that replaces an object again and again brings ever new
// names, which do not raise the limit.
func (e *Engine) stepLimit() int {
	limits := e.cfg.Limits
	if e.churn.replacements > limits.PerKey {
		return limits.Steps
	}
	return min(limits.Steps+stepsPerName*len(e.counters), maxLimitFactor*limits.Steps)
}

// A churn counts how often an object that existed for less than a second was replaced at once by another of its kind.
type churn struct {
	created      map[Ref]time.Duration
	shortLived   map[string]time.Duration // by kind, when the latest such object was deleted, until it is replaced
	replacements int
}

func (c *churn) observe(change Change, now time.Duration) {
	if c.created == nil {
		c.created, c.shortLived = map[Ref]time.Duration{}, map[string]time.Duration{}
	}
	switch kind := change.Ref.Kind; {
	case change.Before == nil:
		if deleted, is := c.shortLived[kind]; is && now-deleted < time.Second {
			c.replacements++
		}
		delete(c.shortLived, kind)
		c.created[change.Ref] = now
	case change.After == nil:
		if created, is := c.created[change.Ref]; is && now-created < time.Second {
			c.shortLived[kind] = now
		}
		delete(c.created, change.Ref)
	}
}

// counterOf returns the counter for a name, which is a Point with N set to 0.
func (e *Engine) counterOf(name Point) *counter {
	t := e.counters[name]
	if t == nil {
		t = &counter{second: -1}
		e.counters[name] = t
	}
	return t
}

// increment counts one more occurrence, and returns the count for the current second.
func (t *counter) increment(now time.Duration) int {
	if second := int64(now / time.Second); second != t.second {
		t.second, t.inSecond = second, 0
	}
	t.inSecond++
	return t.inSecond
}
