package realtime

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// A watch passes the events of a real watch to the engine.
type watch struct {
	api    *ServerAPI
	open   func() (io.ReadCloser, error)
	ctx    context.Context //nolint:containedctx // it lives as long as the watch
	cancel context.CancelFunc
	// isProtobuf is set if the events are not in JSON.
	isProtobuf bool
	// revision converts the object of an event.
	revision func(content map[string]any) (engine.Revision, error)
	// ended is called if the server ends the watch.
	ended func(sink func(engine.Event), why error)
}

// Watch implements fakekit.API. The watch streams the current state and then every change.
func (a *ServerAPI) Watch(kind string, o apiserver.WatchOptions) (engine.Watch, error) {
	if a.Kinds.Internal(kind) {
		return a.Memory.Watch(kind, o)
	}
	if _, ok := a.Kinds[kind]; !ok {
		return nil, fmt.Errorf("kind %q is not served", kind)
	}
	query := url.Values{}
	for name, value := range map[string]string{"labelSelector": o.LabelSelector, "fieldSelector": o.FieldSelector} {
		if value != "" {
			query.Set(name, value)
		}
	}
	path := a.Kinds.Path(engine.Ref{Kind: kind, Namespace: o.Namespace}, "")
	w := &watch{api: a, revision: func(content map[string]any) (engine.Revision, error) { return a.Memory.Adopt(content) }}
	w.ctx, w.cancel = context.WithCancel(a.ctx)
	w.open = func() (io.ReadCloser, error) { return a.Plane.listAndWatch(w.ctx, path, query) }
	w.ended = func(_ func(engine.Event), why error) { a.Host.Fail(fmt.Errorf("watch %s: %w", path, why)) }
	return w, nil
}

// forward returns the watch of a process, whose response has arrived. If the server ends it, the process gets an
// error event and starts another watch.
func (a *ServerAPI) forward(kind string, body io.ReadCloser, isProtobuf bool) engine.Watch {
	w := &watch{api: a, isProtobuf: isProtobuf, open: func() (io.ReadCloser, error) { return body, nil }}
	w.ctx, w.cancel = context.WithCancel(a.ctx)
	context.AfterFunc(w.ctx, func() { body.Close() })
	w.revision = func(content map[string]any) (engine.Revision, error) {
		u := unstructured.Unstructured{Object: content}
		return seen{a.aliasOf(engine.Ref{Kind: kind, Namespace: u.GetNamespace(), Name: u.GetName()}), content}, nil
	}
	w.ended = func(sink func(engine.Event), _ error) {
		sink(engine.Event{Type: engine.Error, Frame: func() []byte { return nil }})
	}
	return w
}

// Open implements engine.Watch.
func (w *watch) Open(sink func(engine.Event)) {
	go func() {
		err := w.read(sink)
		w.api.Host.Post(func() {
			if w.ctx.Err() == nil {
				w.ended(sink, err)
			}
		})
	}()
}

// Close implements engine.Watch.
func (w *watch) Close() { w.cancel() }

func (w *watch) read(sink func(engine.Event)) error {
	body, err := w.open()
	if err != nil {
		return err
	}
	defer body.Close()
	next := apifault.Frames(body, w.isProtobuf)
	for {
		frame, err := next()
		if err != nil {
			return err
		}
		text := frame
		if w.isProtobuf {
			text = transcoder.FrameToJSON(frame)
		}
		decoded := map[string]any{}
		if err := utiljson.Unmarshal(text, &decoded); err != nil {
			return err
		}
		event := engine.Event{Frame: func() []byte { return frame }}
		if w.isProtobuf {
			event.JSON = func() []byte { return text }
		}
		event.Type, _ = decoded["type"].(string)
		content, isObject := decoded["object"].(map[string]any)
		if !isObject {
			return fmt.Errorf("expected an event, found %s", text)
		}
		w.api.Host.Post(func() { w.emit(sink, event, content) })
	}
}

func (w *watch) emit(sink func(engine.Event), event engine.Event, content map[string]any) {
	if w.ctx.Err() != nil {
		return
	}
	if event.Type != engine.Error {
		var err error
		if event.Revision, err = w.revision(content); err != nil {
			w.api.Host.Fail(err)
			return
		}
	}
	sink(event)
}

// seen is an object as a process sees it: in any version, or only its metadata. It implements engine.Revision.
type seen struct {
	ref     engine.Ref
	content map[string]any
}

func (s seen) Ref() engine.Ref { return s.ref }

func (s seen) Version() uint64 {
	version, _ := strconv.ParseUint(fakekit.String(s.content, "metadata", "resourceVersion"), 10, 64) // 0 for a Status or a review
	return version
}

func (s seen) Content() map[string]any { return s.content }
