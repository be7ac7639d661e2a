package simulator

import (
	"context"
	"crypto/tls"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/httpapi"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Live is a simulated cluster that serves external clients over HTTP. Its clock follows real time
// while Run runs, and is stopped otherwise. It has the objects, fakes and events of its scenario,
// but not the scenario's controllers: start those separately, as ordinary clients. Kubernetes' own
// controllers run while the clock does.
type Live struct {
	*httpapi.Handler
	*SimulatedCluster
	started time.Time     // when Run was called
	before  time.Duration // the virtual time that had passed before Run
	waiting []string      // names of the cluster components that are due to start
	mail    network.Mail  // calls webhooks
}

// NewLive builds the cluster of a scenario as it is at the given time.
func NewLive(loaded *run.LoadedScenario, at time.Duration, o Options) (*Live, error) {
	overrideGlobals()
	// An interactive session may last for hours and repeat a request any number of times.
	o.Limits = engine.Limits{Steps: math.MaxInt32, PerKey: math.MaxInt32, Notes: math.MaxInt32}
	o.live = true
	w, err := NewWorld(loaded, "", time.Now().Add(-at), o)
	if err != nil {
		return nil, err
	}
	l := &Live{SimulatedCluster: w, before: at}
	// Webhook certificates belong to the client under test, and are not verified.
	l.mail.Client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	w.Connect(l.post)
	l.Handler = httpapi.New(liveAPI{w.API, l})
	l.catchUp()
	return l, nil
}

// Run advances the cluster in real time until ctx is cancelled.
func (l *Live) Run(ctx context.Context) {
	l.Locked(func() { l.started = time.Now() })
	programs := l.programs()
	var up sync.WaitGroup
	defer up.Wait()
	ticks := time.NewTicker(10 * time.Millisecond)
	defer ticks.Stop()
	bookmarks := time.NewTicker(time.Minute)
	defer bookmarks.Stop()
	for ctx.Err() == nil {
		var waiting []string
		l.Locked(func() { l.catchUp(); waiting, l.waiting = l.waiting, nil })
		for _, name := range waiting {
			if run := programs[name]; run != nil {
				up.Go(func() { run(ctx) })
			}
		}
		select {
		case <-ticks.C:
		case <-bookmarks.C:
			if s, ok := l.API.(*apiserver.Server); ok {
				l.Locked(s.SendBookmarks)
			}
		case <-ctx.Done():
		}
	}
}

// post calls a webhook on a loopback address. It skips other webhooks, because their services are
// not running, and skips all webhooks while the clock is stopped, because a call takes time.
func (l *Live) post(ask protocol.Letter) (*protocol.Letter, error) {
	at, err := url.Parse(ask.URL)
	if err != nil {
		return nil, err
	}
	if host := at.Hostname(); l.started.IsZero() || host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, protocol.ErrNobody
	}
	return l.mail.Post(ask)
}

// programs returns Kubernetes' own controllers, by process name. They run in real time, as ordinary
// clients.
func (l *Live) programs() map[string]func(context.Context) {
	all := map[string]func(context.Context){}
	for _, d := range l.compiled.sim.fakes {
		if d.Run != nil {
			all[d.Process] = func(ctx context.Context) {
				if err := d.Run(ctx, configOf(d.Process, l.Handler), 1); err != nil && ctx.Err() == nil {
					panic(fmt.Sprintf("the cluster's controller %s failed to start: %v", d.Process, err))
				}
			}
		}
	}
	return all
}

// catchUp runs the steps that are due. It discards the trace, because no check reads it.
func (l *Live) catchUp() {
	now := l.before
	if !l.started.IsZero() {
		now += time.Since(l.started)
	}
	l.waiting = append(l.waiting, l.Engine.Advance(now)...)
	trace := l.Engine.Trace()
	trace.Steps, trace.Notes, trace.Given = trace.Steps[:0], trace.Notes[:0], trace.Given[:0]
}

// liveAPI is the API server as external clients see it. It runs each request as an engine step, so
// that the fakes and the scenario's events observe its writes.
type liveAPI struct {
	API
	live *Live
}

// Serve implements engine.Server.
func (v liveAPI) Serve(r *engine.Request) (response *engine.Response) {
	v.live.catchUp()
	info := v.Describe(r)
	point := engine.Point{Process: engine.User, Verb: info.Verb, Kind: info.Kind, Detail: info.Subresource,
		Object: engine.Ref{Namespace: info.Namespace, Name: info.Name}.Key()}
	v.live.Engine.After(point, 0, func() engine.Outcome {
		response = v.API.Serve(r)
		return engine.Outcome{Text: strconv.Itoa(response.Status), Version: response.Version}
	})
	for v.live.catchUp(); response == nil; v.live.catchUp() { // a webhook has not answered yet
		v.live.Unlocked(func() { time.Sleep(time.Millisecond) })
	}
	return response
}

// machineGate is an engine whose time of day is the machine's.
type machineGate struct{ *engine.Engine }

func (machineGate) Wall() time.Time { return time.Now() }
