package world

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

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/httpapi"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A Live is a cluster that clients from outside look around in. Its time is theirs
// while Run runs, and stands still otherwise. The objects, stand-ins and events of its
// story are in it; its controllers are not: they are clients like all others, and
// whoever wants them starts them beside it. Kubernetes' own run while time passes.
type Live struct {
	*httpapi.Handler
	*World
	started time.Time     // Run
	before  time.Duration // what had passed until then
	waiting []string      // processes of the cluster that have something to do
	mail    lockstep.Mail // to webhooks
}

// NewLive builds the cluster of a story as it is after some time.
func NewLive(story *Story, at time.Duration, o Options) (*Live, error) {
	quiet()
	// People stay for hours, and ask for one thing as often as they like.
	o.Limits = engine.Limits{Steps: math.MaxInt32, PerKey: math.MaxInt32, Notes: math.MaxInt32}
	w, err := NewWorld(story, "", time.Now().Add(-at), o)
	if err != nil {
		return nil, err
	}
	l := &Live{World: w, before: at}
	// Their certificates are the business of who is served.
	l.mail.Client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	w.Connect(l.post)
	l.Handler = httpapi.New(visited{w.API, l})
	l.catchUp()
	return l, nil
}

// Run has time pass until ctx ends.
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

// post asks webhooks of this machine. Others are skipped, as whatever they belong to runs
// nowhere; and so are all while time stands still, as an answer needs some.
func (l *Live) post(ask lockstep.Letter) (*lockstep.Letter, error) {
	at, err := url.Parse(ask.URL)
	if err != nil {
		return nil, err
	}
	if host := at.Hostname(); l.started.IsZero() || host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, lockstep.ErrNobody
	}
	return l.mail.Post(ask)
}

// programs are the cluster's own controllers, by process. Here they are clients like any
// other, in real time.
func (l *Live) programs() map[string]func(context.Context) {
	all := map[string]func(context.Context){}
	for _, d := range l.Story.sim.standIns {
		if d.Run != nil {
			all[d.Process] = func(ctx context.Context) {
				if err := d.Run(ctx, configOf(d.Process, l.Handler), 1); err != nil && ctx.Err() == nil {
					panic(fmt.Sprintf("%s, whose clients are right: %v", d.Process, err))
				}
			}
		}
	}
	return all
}

// catchUp has happen what is due. Nobody judges what happened: it is forgotten.
func (l *Live) catchUp() {
	now := l.before
	if !l.started.IsZero() {
		now += time.Since(l.started)
	}
	l.waiting = append(l.waiting, l.Engine.Advance(now)...)
	trace := l.Engine.Trace()
	trace.Steps, trace.Notes, trace.Given = trace.Steps[:0], trace.Notes[:0], trace.Given[:0]
}

// visited is the API server as visitors reach it: each of their requests is a step of
// the run, so that stand-ins and the story's events see what it changes.
type visited struct {
	API
	live *Live
}

// Serve implements engine.Server.
func (v visited) Serve(r *engine.Request) (response *engine.Response) {
	v.live.catchUp()
	info := v.Describe(r)
	point := engine.Point{Process: engine.User, Verb: info.Verb, Kind: info.Kind, Detail: info.Subresource,
		Object: engine.Ref{Namespace: info.Namespace, Name: info.Name}.Key()}
	v.live.Engine.After(point, 0, func() engine.Outcome {
		response = v.API.Serve(r)
		return engine.Outcome{Text: strconv.Itoa(response.Status), Version: response.Version}
	})
	for v.live.catchUp(); response == nil; v.live.catchUp() { // a webhook has not answered
		v.live.Unlocked(func() { time.Sleep(time.Millisecond) })
	}
	return response
}
