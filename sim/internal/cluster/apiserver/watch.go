package apiserver

import (
	"fmt"
	"slices"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// WatchOptions say what a watch covers and where it starts.
type WatchOptions struct {
	Namespace, LabelSelector, FieldSelector string
	// ResourceVersion makes the watch start after that write. With "" or "0" it starts with the
	// current state, as ADDED events sorted by key.
	ResourceVersion string
	// SendInitialEvents starts with the current state regardless of ResourceVersion.
	SendInitialEvents bool
	// AllowBookmarks requests BOOKMARK events. The initial events end with one that has the
	// annotation k8s.io/initial-events-end.
	AllowBookmarks bool
}

// Watch prepares a watch; Open starts it. If the start version was compacted, the only event is an
// ERROR with the Status 410 Gone.
func (s *Server) Watch(kind string, o WatchOptions) (engine.Watch, error) {
	res, err := s.kind(kind)
	if err != nil {
		if res = s.undefined(kind); res == nil { // a custom kind whose CRD does not exist yet can be watched; events follow once it does
			return nil, err
		}
	}
	return s.watch(&route{server: s, Endpoint: catalog.Endpoint{Res: res, Shown: res}, encoder: httpbody.JSONEncoder(res)}, o)
}

func (s *Server) watch(to *route, o WatchOptions) (*watch, error) {
	sel, err := objectstore.NewFilter(to.Endpoint, o.Namespace, o.LabelSelector, o.FieldSelector)
	if err != nil {
		return nil, err
	}
	from, err := versions.ParseResourceVersion(o.ResourceVersion)
	if err != nil {
		return nil, apireply.PlainError(err.Error())
	}
	w := &watch{server: s, to: to, ObjectFilter: sel, from: from,
		initial: o.SendInitialEvents || from == 0, bookmarks: o.AllowBookmarks}
	if w.initial && from > s.version {
		return nil, storage.NewTooLargeResourceVersionError(from, s.version, 1)
	}
	return w, nil
}

type watch struct {
	objectstore.ObjectFilter
	server    *Server
	to        *route
	from      uint64 // the watch starts after this resourceVersion
	initial   bool   // the watch starts by sending the existing objects
	bookmarks bool

	sink   func(engine.Event)
	seen   uint64 // version of the last write processed, whether or not it was sent
	closed bool
}

// Open implements engine.Watch.
func (w *watch) Open(sink func(engine.Event)) {
	if w.closed || w.sink != nil {
		return
	}
	w.sink, w.seen = sink, w.server.version
	st := w.server.store(w.to.Res)
	if w.initial {
		w.sendState(st)
	} else if !w.replay(st) {
		w.closed = true
		return
	}
	if !w.closed {
		st.watches = append(slices.Clip(st.watches), w)
	}
}

// Close implements engine.Watch.
func (w *watch) Close() {
	w.closed = true
	st := w.server.store(w.to.Res)
	if i := slices.Index(st.watches, w); i >= 0 {
		// Copy the slice, because notify may be iterating over it.
		st.watches = slices.Delete(slices.Clone(st.watches), i, i+1)
	}
}

func (w *watch) sendState(st *store) {
	for _, o := range slices.Clone(objectstore.Within(st.Objects, w.Namespace)) {
		if w.Matches(o) {
			w.send(engine.Added, o, nil)
		}
	}
	if w.bookmarks {
		w.sendBookmark(map[string]any{metav1.InitialEventsAnnotationKey: "true"})
	}
}

// replay sends the writes since the start version. It reports false if they were compacted.
func (w *watch) replay(st *store) bool {
	records, ok := st.Since(w.from)
	if !ok {
		w.expire(st)
		return false
	}
	// A client may start from a version that this server has not reached yet. It gets only the
	// writes after that version.
	w.seen = max(w.seen, w.from)
	for _, r := range slices.Clone(records) {
		w.filter(r)
	}
	return true
}

func (w *watch) expire(st *store) {
	err := apierrors.NewResourceExpired(fmt.Sprintf("too old resource version: %d (%d)", w.from, st.Dropped))
	w.sink(engine.Event{Type: engine.Error, Frame: func() []byte { return w.to.encoder.ErrorFrame(err) }})
}

// notify passes a write to the watch, unless Open already covered that write.
func (w *watch) notify(r objectstore.LoggedWrite) {
	if r.Object.Version() > w.seen {
		w.seen = r.Object.Version()
		w.filter(r)
	}
}

// filter sends the event that a write causes for this watch's selectors. An object that starts to
// match is ADDED, and one that stops matching is DELETED with its last matching state.
func (w *watch) filter(r objectstore.LoggedWrite) {
	before := r.Previous != nil && w.Matches(r.Previous)
	after := r.EventType != engine.Deleted && w.Matches(r.Object)
	switch {
	case after && before:
		w.send(engine.Modified, r.Object, r.Previous)
	case after:
		w.send(engine.Added, r.Object, nil)
	case before && r.EventType == engine.Deleted:
		w.send(engine.Deleted, r.Object, r.Previous)
	case before:
		w.send(engine.Deleted, r.Previous.At(r.Object.Version()), r.Previous)
	}
}

func (w *watch) send(eventType string, o, previous *Object) {
	if w.closed {
		return
	}
	event := engine.Event{Type: eventType, Revision: o, Frame: func() []byte { return w.to.eventFrame(&w.to.encoder, eventType, o) }}
	if json := w.to.encoder.JSONCounterpart(); json != nil {
		event.JSON = func() []byte { return w.to.eventFrame(json, eventType, o) }
	}
	if previous != nil {
		event.Previous = previous
	}
	w.sink(event)
}

// sendBookmark sends the current resourceVersion to the client.
func (w *watch) sendBookmark(annotations map[string]any) {
	meta := map[string]any{"resourceVersion": strconv.FormatUint(w.server.version, 10)}
	if annotations != nil {
		meta["annotations"] = annotations
	}
	res := w.to.Res
	content := map[string]any{"apiVersion": res.APIVersion, "kind": res.Kind, "metadata": meta}
	w.send(engine.Bookmark, objectstore.Wrap(res, engine.Ref{Kind: res.RefKind}, w.server.version, content), nil)
}

// SendBookmarks sends a BOOKMARK with the current resourceVersion to every open watch that allows
// them, as a real server does about once a minute. The server has no timer, so the caller decides
// when.
func (s *Server) SendBookmarks() {
	for i := range s.stores {
		for _, w := range s.stores[i].watches {
			if w.bookmarks {
				w.sendBookmark(nil)
			}
		}
	}
}
