package apiserver

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	wire "github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// These are the Accept headers of controller-runtime's typed client and of client-go's metadata client.
const (
	acceptTyped    = runtime.ContentTypeProtobuf + ", */*"
	acceptMetadata = runtime.ContentTypeProtobuf + ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1," +
		"application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json"
)

const statefulSetWithClaims = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: default}, spec: {
  selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}`

func TestProtobufNegotiation(t *testing.T) {
	const sets, widgets = "/apis/apps/v1/namespaces/default/statefulsets", "/apis/example.com/v1/widgets"
	for _, enabled := range []bool{false, true} {
		s := New(Options{Protobuf: enabled, Resources: append(Builtin(), Resource{Group: "example.com", Version: "v1", Kind: "Widget", Plural: "widgets"})})
		mustCreate(t, s, statefulSetWithClaims)
		mustCreate(t, s, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}}")
		for _, c := range []struct{ method, path, accept, kind string }{ // kind is "" if the response is always JSON
			{"GET", sets + "/db", acceptTyped, "StatefulSet"},
			{"GET", sets, acceptTyped, "StatefulSetList"},
			{"GET", sets + "/db/scale", acceptTyped, "Scale"},
			{"PATCH", sets + "/db", acceptTyped, "StatefulSet"},
			{"GET", sets + "/missing", acceptTyped, "Status"},
			{"GET", sets + "/db", acceptMetadata, "PartialObjectMetadata"},
			{"GET", widgets, acceptMetadata, "PartialObjectMetadataList"},
			{"GET", sets + "/missing", acceptMetadata, ""},
			{"GET", sets + "/db", "application/json, " + runtime.ContentTypeProtobuf, ""},
			{"GET", widgets + "/w", acceptTyped, ""},
			{"GET", widgets + "/missing", acceptTyped, ""},
			{"DELETE", sets + "/db", acceptTyped, "Status"},
		} {
			request := &engine.Request{Method: c.method, Path: c.path, Header: map[string]string{"Accept": c.accept, "Content-Type": "application/merge-patch+json"}}
			if c.method == "PATCH" {
				request.Body = []byte(`{"spec":{"replicas":2}}`)
			}
			r := s.Serve(request)
			if !enabled || c.kind == "" {
				if r.Header["Content-Type"] != runtime.ContentTypeJSON || r.JSON != nil {
					t.Errorf("%v, enabled %t: want JSON, got %v", c, enabled, r.Header)
				}
				continue
			}
			var envelope runtime.Unknown
			err := envelope.Unmarshal(bytes.TrimPrefix(r.Body, []byte(wire.Magic)))
			if err != nil || envelope.Kind != c.kind || r.Header["Content-Type"] != runtime.ContentTypeProtobuf {
				t.Fatalf("%v: got a %q with %v, error %v", c, envelope.Kind, r.Header, err)
			}
			if again := r.FromJSON(r.JSON()); !bytes.Equal(again, r.Body) {
				t.Errorf("%v: the JSON form is another object:\n%s\n%q\n%q", c, r.JSON(), again, r.Body)
			}
		}
	}
}

// Only JSON has the kind of a claim template. An operator that compares the templates with its own sees
// a difference in JSON.
func TestClaimTemplateKind(t *testing.T) {
	s := New(Options{Protobuf: true})
	mustCreate(t, s, statefulSetWithClaims)
	for accept, want := range map[string]bool{acceptTyped: false, runtime.ContentTypeJSON: true} {
		r := s.Serve(&engine.Request{Method: "GET", Path: "/apis/apps/v1/namespaces/default/statefulsets/db", Header: map[string]string{"Accept": accept}})
		if r.Status != 200 || bytes.Contains(r.Body, []byte("PersistentVolumeClaim")) != want {
			t.Errorf("%s: want the kind of the template %t, got %q", accept, want, r.Body)
		}
	}
}

// The server joins the metadata of a revision to the cached encoding of the other fields.
func TestProtobufEqualsKubernetesEncoding(t *testing.T) {
	s := New(Options{Cluster: true})
	for _, manager := range []string{"one", "two"} { // the revisions differ only in their metadata
		r := s.Serve(&engine.Request{Method: "PATCH", Path: "/apis/apps/v1/namespaces/default/statefulsets/db?force=true&fieldManager=" + manager,
			Header: map[string]string{"Content-Type": "application/apply-patch+yaml"}, Body: []byte(statefulSetWithClaims)})
		if r.Status > 201 {
			t.Fatalf("%s", r.Body)
		}
		for _, res := range s.catalog.Resources {
			for _, o := range s.store(res).Objects {
				typed, _, err := serializer.NewCodecFactory(builtin.Scheme).UniversalDeserializer().Decode(o.JSON(), nil, nil)
				if err != nil {
					t.Fatal(err)
				}
				want, err := runtime.Encode(protobuf.NewSerializer(builtin.Scheme, builtin.Scheme), typed)
				if err != nil {
					t.Fatal(err)
				}
				message, err := o.Protobuf()
				if diff := cmp.Diff(want, wire.Envelop(res.GVK(), message)); err != nil || diff != "" {
					t.Errorf("%s: error %v, -want +got:\n%s", o.Ref(), err, diff)
				}
			}
		}
	}
}

func TestProtobufFieldNumbers(t *testing.T) {
	hasNumber := func(object runtime.Object, field, number string) {
		f, _ := reflect.TypeOf(object).Elem().FieldByName(field)
		if !strings.HasPrefix(f.Tag.Get("protobuf"), "bytes,"+number+",") {
			t.Errorf("%T.%s: want the field number %s, found %q", object, field, number, f.Tag)
		}
	}
	for _, e := range New(Options{Resources: Builtin()}).catalog.Served {
		if !e.Shown.HasProtobuf {
			t.Errorf("%s is not served as protobuf", e.Shown.GVK())
			continue
		}
		hasNumber(e.Shown.New(), "ObjectMeta", "1")
		if e.Res.Index >= 0 {
			list := builtin.New(e.GroupVersion().WithKind(e.Shown.Kind + "List"))
			hasNumber(list, "ListMeta", "1")
			hasNumber(list, "Items", "2")
		}
	}
}

// BenchmarkPatchByFormat encodes a new revision in each turn.
func BenchmarkPatchByFormat(b *testing.B) {
	for name, accept := range map[string]string{"JSON": runtime.ContentTypeJSON, "protobuf": runtime.ContentTypeProtobuf} {
		b.Run(name, func(b *testing.B) {
			s := benchServer(b, 1)
			patches := []string{`{"status":{"podIP":"10.0.0.1"}}`, `{"status":{"podIP":"10.0.0.2"}}`}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				r := &engine.Request{Method: "PATCH", Path: "/api/v1/namespaces/default/pods/pod-vm-0/status",
					Header: map[string]string{"Content-Type": "application/merge-patch+json", "Accept": accept}, Body: []byte(patches[i%2])}
				if got := s.Serve(r); got.Status != 200 {
					b.Fatalf("%s", got.Body)
				}
			}
		})
	}
}
