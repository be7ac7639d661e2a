package codec

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

const pod = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","labels":{"app":"x"}},"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":"100m"}}}]}}`

// Cached results must equal those of the plain codecs, even after earlier callers modified their
// copies.
func TestCachedEqualsDecoded(t *testing.T) {
	plain := scheme.Codecs.WithoutConversion()
	for _, test := range []struct {
		name, text string
		into       func() runtime.Object
		stream     bool
	}{
		{"an object", pod, func() runtime.Object { return nil }, false},
		{"into an object", pod, func() runtime.Object { return &corev1.Pod{} }, false},
		{"into one that has fields", pod, func() runtime.Object { return &corev1.Pod{Spec: corev1.PodSpec{NodeName: "n"}} }, false},
		{"a Status instead of the object", `{"apiVersion":"v1","kind":"Status","status":"Failure","code":404}`, func() runtime.Object { return &corev1.Pod{} }, false},
		{"an event of a watch", `{"type":"ADDED","object":` + pod + `}`, func() runtime.Object { return &metav1.WatchEvent{} }, true},
		{"an unknown kind", `{"apiVersion":"example.com/v1","kind":"Gadget"}`, func() runtime.Object { return nil }, false},
		{"another revision", strings.Replace(pod, `"name":"a"`, `"name":"a","resourceVersion":"2"`, 1), func() runtime.Object { return nil }, false},
		{"escapes", strings.Replace(pod, `"name":"a"`, `"name":"a\"},\\","n\u0061mespace":"\u00e9"`, 1), func() runtime.Object { return nil }, false},
		{"an escape in a value", strings.Replace(pod, `"name":"a"`, `"name":"a\"},\\"`, 1), func() runtime.Object { return nil }, false},
		{"white space", strings.ReplaceAll(pod, ":", " : "), func() runtime.Object { return nil }, false},
		{"null, empty and unknown fields", strings.Replace(pod, `"spec":{`, `"status":null,"Spec":1,"spec":{"volumes":[],"nodeSelector":{},"x":[{}],`, 1), func() runtime.Object { return nil }, false},
		{"a repeated field", strings.Replace(pod, `"spec":{`, `"spec":{"nodeName":"n"},"spec":{`, 1), func() runtime.Object { return nil }, false},
		{"a wrong type", strings.Replace(pod, `"name":"a"`, `"name":1`, 1), func() runtime.Object { return nil }, false},
		{"a truncated object", pod[:len(pod)-1], func() runtime.Object { return nil }, false},
		{"a list", `{"apiVersion":"v1","kind":"PodList","items":[` + pod + `],"metadata":{"resourceVersion":"3"}}`, func() runtime.Object { return &corev1.PodList{} }, false},
		{"no object", `{"kind"`, func() runtime.Object { return nil }, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			decode := func(codecs runtime.NegotiatedSerializer) (object runtime.Object, kind *schema.GroupVersionKind, err string) {
				info, _ := runtime.SerializerInfoForMediaType(codecs.SupportedMediaTypes(), runtime.ContentTypeJSON)
				d := codecs.DecoderToVersion(info.Serializer, nil)
				if test.stream {
					d = info.StreamSerializer.Serializer
				}
				object, kind, failed := d.Decode([]byte(test.text), nil, test.into())
				if failed != nil {
					err = failed.Error()
				}
				return object, kind, err
			}
			object, kind, err := decode(plain)
			for range 3 {
				gotObject, gotKind, gotErr := decode(Remember(plain))
				if diff := cmp.Diff([]any{object, kind, err}, []any{gotObject, gotKind, gotErr}); diff != "" {
					t.Fatalf("decoded (-plain +cached):\n%s", diff)
				}
				if p, ok := gotObject.(*corev1.Pod); ok && p.Labels != nil {
					p.Labels["app"], p.Spec.Containers[0].Name = "changed", "changed"
				}
				if e, ok := gotObject.(*metav1.WatchEvent); ok {
					clear(e.Object.Raw)
				}
				if gotKind != nil {
					gotKind.Kind = "Changed"
				}
			}
		})
	}
}
