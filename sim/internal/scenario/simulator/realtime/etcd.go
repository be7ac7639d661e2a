package realtime

import (
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// history holds the writes that etcd has reported.
type history struct {
	mu      sync.Mutex
	unread  []*clientv3.Event
	newest  int64 // the revision of the last write that has arrived
	arrived chan struct{}

	// times holds when each revision was published.
	times []instant
}

type instant struct {
	at       time.Duration
	revision uint64
}

// Follow reads etcd's history from a revision on, until the run ends.
func (a *ServerAPI) Follow(from int64) {
	h := &a.history
	go func() {
		for answer := range a.Plane.Etcd.Watch(a.ctx, "", clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(from)) {
			if err := answer.Err(); err != nil {
				a.Host.Fail(fmt.Errorf("watching etcd: %w", err))
				return
			}
			for _, ev := range answer.Events {
				h.add(ev)
				a.Host.Post(func() { a.schedule(ev) })
			}
		}
	}()
}

func (h *history) add(ev *clientv3.Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.unread, h.newest = append(h.unread, ev), ev.Kv.ModRevision
	select {
	case h.arrived <- struct{}{}:
	default:
	}
}

// take removes and returns the first unread write, if it is not newer than a revision. reached reports whether that
// revision has arrived.
func (h *history) take(upTo int64) (ev *clientv3.Event, reached bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.unread) > 0 && h.unread[0].Kv.ModRevision <= upTo {
		ev, h.unread = h.unread[0], h.unread[1:]
	}
	return ev, h.newest >= upTo
}

// schedule gives a write a step of its own, unless the step of its writer has published it.
func (a *ServerAPI) schedule(ev *clientv3.Event) {
	if uint64(ev.Kv.ModRevision) <= a.version && a.Attribute {
		return
	}
	ref := a.Kinds.RefOf(contentOf(ev))
	if ref.Kind == "" {
		return
	}
	a.Host.Step(engine.Point{Process: "etcd", Verb: "commit", Kind: ref.Kind, Object: ref.Key()}, func() engine.Outcome {
		a.readUpTo(ev.Kv.ModRevision)
		return engine.Outcome{Text: engine.OutcomeOK, Version: uint64(ev.Kv.ModRevision)}
	})
}

// awaitWrite publishes what a request with the given method may have written.
func (a *ServerAPI) awaitWrite(method string) {
	if !a.Attribute || method == http.MethodGet {
		return
	}
	now, err := a.Plane.Etcd.Get(a.ctx, "none", clientv3.WithCountOnly())
	if err != nil {
		a.Host.Fail(fmt.Errorf("asking etcd for its revision: %w", err))
		return
	}
	a.readUpTo(now.Header.Revision)
}

func (a *ServerAPI) readUpTo(revision int64) {
	for {
		ev, reached := a.history.take(revision)
		switch {
		case ev != nil:
			if o := a.Adopt(contentOf(ev), ev.Kv.ModRevision); o != nil {
				a.Publish(o, ev.Type == clientv3.EventTypeDelete)
			}
		case reached:
			return
		default:
			select {
			case <-a.history.arrived:
			case <-a.ctx.Done():
				return
			}
		}
	}
}

// contentOf returns the object that a write has stored or removed, or nil if the value is no object.
func contentOf(ev *clientv3.Event) map[string]any {
	value := ev.Kv.Value
	if ev.Type == clientv3.EventTypeDelete && ev.PrevKv != nil {
		value = ev.PrevKv.Value
	}
	content := map[string]any{}
	// The server renews its own address every ten seconds, in values that look like Endpoints without a name.
	if utiljson.Unmarshal(value, &content) != nil || fakekit.String(content, "metadata", "name") == "" {
		return nil
	}
	if content["kind"] == fakekit.KindClaim && fakekit.String(content, "status", "phase") == "" {
		fakekit.Set(content, "Pending", "status", "phase") // etcd stores a new claim without a phase; the server defaults it on read
	}
	return content
}

// Adopt converts a stored object. It returns nil for the kinds that the run does not see.
func (a *ServerAPI) Adopt(content map[string]any, revision int64) *apiserver.Object {
	meta, ok := content["metadata"].(map[string]any)
	if !ok || a.Kinds.RefOf(content).Kind == "" {
		return nil
	}
	meta["resourceVersion"] = strconv.FormatInt(revision, 10)
	o, err := a.Memory.Adopt(content)
	if err != nil {
		a.Host.Fail(fmt.Errorf("reading %s from etcd: %w", a.Kinds.RefOf(content), err))
		return nil
	}
	return o
}

// Publish notifies the observers of a write, unless they have already seen it.
func (a *ServerAPI) Publish(o *apiserver.Object, gone bool) {
	before := a.objects[o.Ref()]
	if before != nil && before.Version() >= o.Version() {
		return
	}
	a.version = max(a.version, o.Version())
	a.history.times = append(a.history.times, instant{a.Clock.Elapsed(), a.version})
	change := engine.Change{Type: engine.Added, Ref: o.Ref()}
	if before != nil {
		change.Type, change.Before = engine.Modified, before
	}
	if gone {
		change.Type = engine.Deleted
		delete(a.objects, o.Ref())
	} else {
		change.After, a.objects[o.Ref()] = o, o
	}
	a.noteOrigin(change)
	if before == nil && !gone && o.Ref().Kind == crdKind && a.awaitsDefinition(o) {
		_, _ = a.Memory.Load(maps.Clone(o.Content())) // on failure, Adopt reports the first object of the kind
	}
	for _, f := range a.observers {
		f(change)
	}
}

const crdKind = "CustomResourceDefinition"

// awaitsDefinition reports whether a CRD defines a kind that the scenario expects to be created during the run.
func (a *ServerAPI) awaitsDefinition(crd *apiserver.Object) bool {
	for _, r := range a.Kinds {
		if r.Undefined() && crd.Ref().Name == r.Plural+"."+r.Group {
			return true
		}
	}
	return false
}

// revisionAt returns the newest revision at a time of the run.
func (a *ServerAPI) revisionAt(at time.Duration) (revision uint64) {
	for _, i := range a.history.times {
		if i.at <= max(at, 0) {
			revision = i.revision
		}
	}
	return revision
}

// Touch implements engine.Toucher. It stores an object again as it is, which a storage migration does too.
func (a *ServerAPI) Touch(ref engine.Ref) (uint64, error) {
	ref = a.withoutAlias(ref)
	if _, err := (EtcdState{a}).Get(ref); err != nil {
		return 0, err
	}
	get := func() (*http.Response, error) {
		return a.Plane.Do(a.ctx, http.MethodGet, a.Kinds.Path(ref, ""), map[string]string{"Accept": jsonType}, nil)
	}
	revision, err := apifault.Touch(a.ctx, a.Plane.Etcd.Endpoints()[0], get)
	if err != nil {
		return 0, fmt.Errorf("storing %s again: %w", ref, err)
	}
	a.readUpTo(revision)
	return uint64(revision), nil
}
