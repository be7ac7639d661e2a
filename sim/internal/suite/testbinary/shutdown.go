package testbinary

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The times of a real kube-apiserver that has received SIGTERM.
const (
	// stopTime follows the signal or the end of the last watch. Tests rely on it for their managers to end before they do.
	stopTime = time.Second
	// drainPoll is how often the server looks whether its watches have ended.
	drainPoll = 500 * time.Millisecond
	// defaultDrainTime is the default of --request-timeout, after which the server gives up its watches.
	defaultDrainTime = time.Minute
	// retryAfterDrainTime replaces that time with --shutdown-send-retry-after.
	retryAfterDrainTime = 2 * time.Second
)

// informerWatchSeconds is the shortest timeoutSeconds of an informer, which then starts another watch.
const informerWatchSeconds = 300

// A shutdown is the end of one kube-apiserver. Like a real one, the server waits for the watches that are open when it
// stops listening, so Environment.Stop times out while a manager runs.
type shutdown struct {
	host *host
	// server names the kube-apiserver.
	server wire.Server
	// delay is how long the server goes on as before, and drainTime how long it then waits for its watches.
	delay, drainTime time.Duration
}

func newShutdown(h *host, starting *wire.Server) *shutdown {
	flags := starting.Flags
	s := &shutdown{
		host:      h,
		server:    wire.Server{Cluster: starting.Cluster, Address: starting.Address},
		delay:     flags.Duration("shutdown-delay-duration", 0),
		drainTime: flags.Duration("request-timeout", defaultDrainTime),
	}
	if flags.IsOn("shutdown-send-retry-after") {
		s.drainTime = retryAfterDrainTime
	}
	if flags.Duration("shutdown-watch-termination-grace-period", 0) > 0 { // the server ends the watches itself
		s.drainTime = 0
	}
	return s
}

// wait returns when the server has ended, or else false when envtest kills it after a timeout. It calls stopListening if the server
// has watches to wait for.
func (s *shutdown) wait(timeout time.Duration, stopListening func()) (hasEnded bool) {
	timeout = max(timeout, stopTime) // whether a real server ends sooner depends on the machine
	waited := min(s.delay+stopTime, timeout)
	time.Sleep(waited)
	if s.delay+stopTime > timeout {
		return false
	}
	wasWatched := false
	for waited < s.delay+s.drainTime && s.isWatched(waited-s.delay) {
		if !wasWatched {
			stopListening()
		}
		wasWatched = true
		if s.host.stalls.HoldsGoroutine() { // that goroutine may be about to end the watches
			timeout += drainPoll
		}
		if waited >= timeout {
			s.host.Remark(wire.WatchedAtStop, "")
			return false
		}
		step := min(drainPoll, timeout-waited)
		time.Sleep(step)
		waited += step
	}
	if wasWatched {
		time.Sleep(min(stopTime, timeout-waited))
	}
	return true
}

// isWatched reports whether a watch is open that has begun before the server has stopped listening.
func (s *shutdown) isWatched(closedFor time.Duration) bool {
	draining := s.server
	draining.Change = wire.APIServerDrains
	draining.ClosedFor = closedFor
	return s.host.tell(wire.GuestEvent{Server: &draining}) != nil
}

// finish ends all connections to the server.
func (s *shutdown) finish() {
	stopping := s.server
	stopping.Change = wire.APIServerStops
	s.host.note(wire.GuestEvent{Server: &stopping})
}

// labelShortWatch sets wire.HeaderWatchTimeout, because the transport removes timeoutSeconds from a request.
func labelShortWatch(r *http.Request) {
	if !strings.Contains(r.URL.RawQuery, "timeoutSeconds=") {
		return
	}
	seconds, _ := strconv.Atoi(r.URL.Query().Get("timeoutSeconds")) // 0 means no timeout
	if 0 < seconds && seconds < informerWatchSeconds {
		r.Header[wire.HeaderWatchTimeout] = []string{(time.Duration(seconds) * time.Second).String()}
	}
}
