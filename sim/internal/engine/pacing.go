package engine

import (
	"hash/fnv"
	"math/rand/v2"
	"time"
)

// A requestLimit is the client-side rate limit of one process. It is a token bucket, like that of client-go.
type requestLimit struct {
	// interval is the time in which the bucket gains a token, and capacity the time in which an empty bucket fills.
	interval, capacity time.Duration
	// fullAt is the time at which the bucket is full again.
	fullAt time.Duration
}

// LimitRequests makes the requests of a process wait as they do behind client-go's rate limiter, which allows a burst of
// requests at once and perSecond from then on. A limiter inside the process would serve its goroutines in random order.
func (e *Engine) LimitRequests(process string, perSecond, burst int) {
	if e.requestLimits == nil {
		e.requestLimits = map[string]*requestLimit{}
	}
	interval := time.Second / time.Duration(perSecond)
	e.requestLimits[process] = &requestLimit{interval: interval, capacity: time.Duration(burst) * interval}
}

// takeToken returns how long a request waits for the rate limit of its process. client-go does not limit watches, and a
// controller sends its Events through another client.
func (e *Engine) takeToken(p Point) time.Duration {
	limit := e.requestLimits[p.Process]
	if limit == nil || p.Verb == "watch" || p.Kind == "Event" {
		return 0
	}
	limit.fullAt = max(limit.fullAt, e.now) + limit.interval
	return max(0, limit.fullAt-e.now-limit.capacity)
}

// jittered lengthens the latency of a decision by a part of Latency.Jitter. That part depends only on the seed and on the
// name of the decision, so one more request leaves the latencies of all others as they are.
func (e *Engine) jittered(p Point, latency time.Duration) time.Duration {
	if e.cfg.Latency.Jitter == 0 {
		return latency
	}
	name := fnv.New64a()
	name.Write([]byte(p.String()))
	part := rand.New(rand.NewPCG(e.cfg.Seed, name.Sum64())).Float64() //nolint:gosec // runs must repeat
	return latency + time.Duration(part*e.cfg.Latency.Jitter*float64(latency)).Truncate(time.Microsecond)
}

// offerRequest is like offer for a request or its response, which are subject to jitter. wait precedes the latency.
func (e *Engine) offerRequest(p Point, wait, latency time.Duration, w work) *item {
	it := e.newItem(p, w)
	e.add(it, e.now+wait+e.jittered(it.point, latency)+e.faultDelay(it.point))
	return it
}
