package realtime

import (
	"net/http"
	"net/http/httptest"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// postNow is a Host that needs no engine.
type postNow struct{ Host }

func (postNow) Post(f func()) { f() }

func TestAClientThatPrefersProtobufGetsTheBytesOfTheServer(t *testing.T) {
	const (
		accept = runtime.ContentTypeProtobuf + ", */*"
		sets   = "/apis/apps/v1/namespaces/shop/statefulsets"
		object = `{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"namespace":"shop","name":"db","resourceVersion":"7"}}`
	)
	g, body, frame := NewWithT(t), transcoder.FromJSON([]byte(object)), transcoder.FrameFromJSON([]byte(`{"type":"ADDED","object":`+object+`}`))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeProtobuf)
		switch {
		case r.Header.Get("Accept") != accept:
			w.WriteHeader(http.StatusNotAcceptable)
		case r.URL.Query().Has("watch"):
			_, _ = w.Write(frame)
		default:
			_, _ = w.Write(body)
		}
	}))
	defer server.Close()
	memory, kinds := apiserver.New(apiserver.Options{}), KindsOf(apiserver.Builtin())
	a := NewServerAPI(t.Context(), ServerConfig{Plane: &Plane{URL: server.URL, Transport: server.Client().Transport}, Host: postNow{}, Memory: memory, Kinds: kinds})
	get := func(path string) *engine.Response {
		return a.Serve(&engine.Request{Method: http.MethodGet, Path: path, Header: map[string]string{"Accept": accept}})
	}

	got := get(sets + "/db")
	g.Expect(got.Body).To(Equal(body))
	g.Expect(got.Version).To(BeEquivalentTo(7))

	events := make(chan engine.Event, 2) // the event, and the end of the stream
	get(sets + "?watch=true").Watch.Open(func(e engine.Event) { events <- e })
	event := <-events
	g.Expect(event.Frame()).To(Equal(frame))
	g.Expect(event.Revision.Ref()).To(Equal(engine.Ref{Kind: "StatefulSet", Namespace: "shop", Name: "db"}))
}
