package inject

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

const pods = "/api/v1/namespaces/default/pods"

var (
	byTest     = wire.Origin{Actor: wire.ActorTest}
	byInformer = wire.Origin{Actor: wire.ActorController}
	byWorker   = wire.Origin{Actor: wire.ActorController, Reconciles: true}
)

// A bench is an Injector in the spec "first", with a server that gives every request the same body.
type bench struct {
	*Injector
	format  string
	body    []byte
	served  []time.Time
	steps   []string
	applied int
}

func newBench(faults ...wire.Fault) *bench {
	b := &bench{body: []byte(`{"metadata":{"name":"web","uid":"1"}}`)}
	kinds := map[string]string{"pods": "Pod", "namespaces": "Namespace", "deployments.apps": "Deployment", "leases.coordination.k8s.io": "Lease"}
	b.Injector = New(&wire.Real{Faults: faults, Kinds: kinds}, func(r wire.RealEvent) {
		if r.Step != nil {
			b.steps = append(b.steps, fmt.Sprint(r.At, " ", r.Step.Point))
		} else if r.Applied != "" {
			b.applied++
		}
	})
	b.Observe(wire.TestProgress{Test: wire.Test{Kind: wire.GoTest, Name: "TestAll"}, State: wire.Running})
	b.spec("first", wire.Running)
	return b
}

func (b *bench) spec(name string, state wire.TestState) {
	b.Observe(wire.TestProgress{Test: wire.Test{Kind: wire.Spec, Name: name}, State: state})
}

func (b *bench) RoundTrip(r *http.Request) (*http.Response, error) {
	b.served = append(b.served, time.Now())
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {b.format}}, Body: io.NopCloser(bytes.NewReader(b.body))}
	if r.Method == http.MethodPost {
		response.StatusCode = http.StatusCreated
	}
	return response, nil
}

func (b *bench) send(origin wire.Origin, request string) (*http.Response, error) {
	method, path, _ := strings.Cut(request, " ")
	r, _ := http.NewRequest(method, path, nil)
	return b.Transport(b, "", origin).RoundTrip(r)
}

func TestPointsAreThoseOfTheSimulation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench()
		expect := func(origin wire.Origin, request, point string) {
			t.Helper()
			b.steps = nil
			b.send(origin, request)
			if got := strings.TrimPrefix(strings.Join(b.steps, ""), "0s "); got != point {
				t.Errorf("%s: want the point %q, got %q", request, point, got)
			}
		}
		expect(byTest, "POST "+pods, "test: create Pod #1")
		expect(byWorker, "GET "+pods+"/web", "controller: get Pod #1")
		expect(byWorker, "GET "+pods+"/other", "controller: get Pod #2")
		expect(byWorker, "PATCH /apis/apps/v1/namespaces/a/deployments/b/status", "controller: patch Deployment status #1")
		expect(byTest, "PUT /api/v1/namespaces/a/finalize", "test: update Namespace finalize #1")
		expect(byTest, "DELETE /apis/apps/v1/namespaces/a/deployments", "test: deletecollection Deployment #1")
		expect(byTest, "GET /apis/apps/v1", "")
		expect(byInformer, "PUT /apis/coordination.k8s.io/v1/namespaces/a/leases/b", "")
		expect(wire.Origin{Actor: wire.ActorTest, SetUp: true}, "GET "+pods, "")
		b.spec("first", wire.Passed)
		expect(byWorker, "GET "+pods, "")
		b.spec("second", wire.Running)
		expect(byWorker, "GET "+pods+"/web", "controller: get Pod (left over) #1")
		expect(byWorker, "GET "+pods+"?fieldSelector=metadata.name%3Dweb", "controller: list Pod (left over) #1")
		expect(byTest, "DELETE "+pods+"/web", "test: delete Pod #1")
		expect(byWorker, "GET "+pods+"/web", "controller: get Pod #1")
		b.Fail("", &wire.FailedAssertion{})
		expect(byWorker, "GET "+pods, "")
	})
}

func TestFaultsOfAWrite(t *testing.T) {
	for _, c := range []struct {
		origin wire.Origin
		fault  wire.Fault
		want   string
	}{
		{byWorker, wire.Fault{Delay: time.Second}, "served at 1s, 201 at 1s, applied 1"},
		{byTest, wire.Fault{LateReply: time.Second}, "served at 0s, 201 at 1s, applied 1"},
		{byWorker, wire.Fault{Status: 500}, "500 at 0s, applied 1"},
		{byWorker, wire.Fault{Lost: true}, "served at 0s, reset at 0s, applied 1"},
		{byInformer, wire.Fault{Status: 500}, "served at 0s, 201 at 0s, applied 0"},
		{byTest, wire.Fault{Lost: true}, "served at 0s, 201 at 0s, applied 0"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.fault.Test, c.fault.Point = "first", c.origin.Actor+": create Pod #1"
			b, began, got := newBench(c.fault), time.Now(), ""
			response, err := b.send(c.origin, "POST "+pods)
			for _, at := range b.served {
				got += fmt.Sprintf("served at %v, ", at.Sub(began))
			}
			if errors.Is(err, syscall.ECONNRESET) {
				got += "reset"
			} else {
				got += fmt.Sprint(response.StatusCode)
			}
			if got += fmt.Sprintf(" at %v, applied %d", time.Since(began), b.applied); got != c.want {
				t.Errorf("%+v: want %q, got %q", c.fault, c.want, got)
			}
		})
	}
}

func inProtobuf(m metav1.ObjectMeta) []byte {
	message, _ := (&metav1.PartialObjectMetadata{ObjectMeta: m}).Marshal()
	return protobuf.Envelop(schema.GroupVersionKind{Version: "v1", Kind: "Pod"}, message)
}

func TestALateEventHoldsBackTheLaterOnes(t *testing.T) {
	for format, frame := range map[string]func(eventType string) []byte{
		"application/json": func(eventType string) []byte {
			return fmt.Appendf(nil, `{"type":%q,"object":{"metadata":{"namespace":"default","name":"web","uid":"1"}}}`+"\n", eventType)
		},
		"application/vnd.kubernetes.protobuf;stream=watch": func(eventType string) []byte {
			return protobuf.Frame(eventType, inProtobuf(metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "1"}))
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			const deliver = "controller: deliver Pod "
			b := newBench(wire.Fault{Test: "second", Point: deliver + "DELETED #1", Delay: 2 * time.Second}, wire.Fault{Test: "second", Point: deliver + "MODIFIED #1", Delay: 3 * time.Second})
			b.send(byTest, "POST "+pods)
			b.spec("first", wire.Passed)
			b.spec("second", wire.Running)
			b.format, b.body, b.steps = format, nil, nil
			for eventType := range strings.FieldsSeq("MODIFIED DELETED BOOKMARK ADDED MODIFIED") {
				b.body = append(b.body, frame(eventType)...)
			}
			response, _ := b.send(byInformer, "GET /api/v1/pods?watch=true")
			defer response.Body.Close()
			if got, err := io.ReadAll(response.Body); err != nil || !bytes.Equal(got, b.body) {
				t.Errorf("%s: want the stream unchanged, got %q and %v", format, got, err)
			}
			want := []string{"0s controller: watch Pod #1", "0s " + deliver + "(left over) MODIFIED #1", "2s " + deliver + "DELETED #1", "2s " + deliver + "ADDED #1", "3s " + deliver + "MODIFIED #1"}
			if diff := cmp.Diff(want, b.steps); diff != "" {
				t.Errorf("%s: %s", format, diff)
			}
		})
	}
}

func TestTheWatchOfATestCountsLeftoversApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench()
		b.send(byTest, "POST "+pods)
		b.spec("first", wire.Passed)
		b.spec("second", wire.Running)
		b.format = "application/json"
		b.body = []byte(`{"type":"ADDED","object":{"metadata":{"namespace":"default","name":"web"}}}`)
		b.steps = nil
		response, _ := b.send(byTest, "GET /api/v1/pods?watch=true")
		defer response.Body.Close()
		io.ReadAll(response.Body)
		want := []string{"0s test: watch Pod #1", "0s test: deliver Pod (left over) ADDED #1"}
		if diff := cmp.Diff(want, b.steps); diff != "" {
			t.Error(diff)
		}
	})
}

func TestTheWriteOfAnEventNeverFails(t *testing.T) {
	b := newBench(wire.Fault{Test: "first", Point: "controller: create Event #1", Status: 500})
	b.settings.Kinds["events"] = "Event"
	response, _ := b.send(byWorker, "POST /api/v1/namespaces/default/events")
	if response.StatusCode != http.StatusCreated {
		t.Errorf("want 201, got %d", response.StatusCode)
	}
}

func TestMetadataInProtobuf(t *testing.T) {
	object := inProtobuf(metav1.ObjectMeta{Namespace: "a", Name: "b", UID: "c", Generation: 300, DeletionTimestamp: new(metav1.Unix(1, 0)), Finalizers: []string{"d"}})
	if got, want := metadataOf(object), (metadata{"a", "b", "c", true, true}); got != want {
		t.Errorf("want %+v, got %+v", want, got)
	}
	for n := range len(object) / 2 {
		if got := metadataOf(object[:n]); got != (metadata{}) {
			t.Errorf("%d bytes: want no metadata, got %+v", n, got)
		}
	}
}
