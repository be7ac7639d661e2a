package apiserver

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An object that is decoded into its Go type reuses data from earlier decodings. It must still
// equal a freshly decoded one, for any sequence of writes and reads.
func TestViewsEqualFreshOnes(t *testing.T) {
	patches := map[string][]string{
		"Pod": {
			`{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}`, `{"status":{"phase":"Pending","conditions":null}}`,
			`{"metadata":{"labels":{"a":"b"},"annotations":{"c":"d"}}}`, `{"metadata":{"labels":null}}`, `{"metadata":{"finalizers":["a/b"]}}`, `{"metadata":{"finalizers":null}}`,
			`{"spec":{"activeDeadlineSeconds":5}}`, `{"spec":{"activeDeadlineSeconds":null}}`,
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n","uid":"u"}]}}`,
		},
		"Gadget": {
			`{"status":{"phase":"Running","nodeName":"node-a"}}`, `{"status":null}`, `{"spec":{"nodeSelector":{"zone":"a"}}}`, `{"spec":{"nodeSelector":null}}`,
			`{"metadata":{"labels":{"a":"b"}}}`, `{"metadata":{"annotations":{"a":"b"}},"status":{"phase":"Failed"}}`,
		},
	}
	rapid.Check(t, func(t *rapid.T) {
		s := New(Options{Seed: 1})
		kind := rapid.SampledFrom([]string{"Pod", "Gadget"}).Draw(t, "kind")
		ref := engine.Ref{Kind: kind, Namespace: "default", Name: "x"}
		spec := map[string]any{}
		if kind == "Pod" {
			spec = withContainers(nil)
		}
		o, err := s.Create(map[string]any{"kind": kind, "metadata": map[string]any{"name": "x", "namespace": "default"}, "spec": spec})
		if err != nil {
			t.Fatal(err)
		}
		for range rapid.IntRange(1, 8).Draw(t, "writes") {
			subresource := ""
			if kind == "Pod" && rapid.Bool().Draw(t, "through status") {
				subresource = "status"
			}
			patch := rapid.SampledFrom(patches[kind]).Draw(t, "patch")
			switch rapid.IntRange(0, 4).Draw(t, "how") {
			case 0:
				err = s.Delete(ref, metav1.DeleteOptions{})
			case 1:
				_, err = s.Update(withPatch(o, patch), subresource)
			default:
				_, err = s.Patch(ref, types.MergePatchType, []byte(patch), subresource)
			}
			if next, gone := s.Get(ref); gone == nil {
				o = next
			} else {
				return
			}
			if err == nil && rapid.Bool().Draw(t, "look") {
				compareViews(t, o)
			}
		}
		compareViews(t, o)
	})
}

// withPatch returns the content that a client sends after reading and modifying o. It shares
// nothing with o.
func withPatch(o *Object, patch string) map[string]any {
	var changes, content map[string]any
	for data, into := range map[string]*map[string]any{patch: &changes, string(o.JSON()): &content} {
		decoded, err := jsonmap.Decode([]byte(data))
		if err != nil {
			panic(err)
		}
		*into = decoded
	}
	return jsonobj.MergePatch(content, changes)
}

func compareViews(t *rapid.T, o *Object) {
	view, err := o.Typed()
	if err != nil {
		t.Fatal(err)
	}
	fresh, err := objectstore.Wrap(o.Resource(), engine.Ref{}, 0, o.Content()).Typed()
	if err != nil {
		t.Fatal(err)
	}
	if !equality.Semantic.DeepEqual(fresh, view) {
		t.Fatalf("%s at %d (-fresh +shared):\n%s", o.Ref(), o.Version(), cmp.Diff(fresh, view))
	}
}
