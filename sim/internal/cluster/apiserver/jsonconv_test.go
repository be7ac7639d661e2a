package apiserver

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/randfill"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/etcdlimit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

// decodedBody decodes a body as the server does. Unlike YAML, that keeps 2.0 a float.
func decodedBody(t *testing.T, text string) map[string]any {
	t.Helper()
	content, err := jsonmap.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func compareFromContent(t *testing.T, content map[string]any, goType reflect.Type) {
	t.Helper()
	want := reflect.New(goType).Interface()
	wantErr := runtime.DefaultUnstructuredConverter.FromUnstructured(content, want)
	got := reflect.New(goType).Interface()
	err := jsonconv.FromContent(content, got)
	if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(want, got) {
		t.Fatalf("%v from %v: want %+v, %v; got %+v, %v", goType, content, want, wantErr, got, err)
	}
}

func TestConversionsAgreeWithApimachinery(t *testing.T) {
	for gvk, goType := range builtin.Scheme.AllKnownTypes() {
		if _, hasMeta := goType.FieldByName("ObjectMeta"); !hasMeta || gvk.Version == runtime.APIVersionInternal {
			continue
		}
		for seed := range int64(3) {
			object := reflect.New(goType).Interface()
			randfill.NewWithSeed(seed).NumElements(0, 2).MaxDepth(12).Funcs(
				func(f *metav1.FieldsV1, _ randfill.Continue) { f.SetRawString(`{"f:a":{}}`) },
				func(e *runtime.RawExtension, _ randfill.Continue) { e.Raw = []byte(`{"a":1.5}`) },
				func(j *apiextensionsv1.JSON, _ randfill.Continue) { j.Raw = []byte(`[1]`) },
			).Fill(object)
			want, wantErr := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
			got, err := jsonconv.ToContent(object)
			if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(want, got) {
				t.Fatalf("%v, seed %d: errors %v and %v (-want +got):\n%s", gvk, seed, wantErr, err, cmp.Diff(want, got))
			}
			compareFromContent(t, want, goType)
			encoded := kind.AppendJSON(nil, want)
			if bound := etcdlimit.MaxJSONSize(want); bound < len(encoded) {
				t.Errorf("%v, seed %d: %d bytes exceed the bound %d", gvk, seed, len(encoded), bound)
			}
		}
	}
}

func TestConversionOfMistypedContent(t *testing.T) {
	places := []string{
		`{"metadata":?}`, `{"metadata":{"name":?}}`, `{"metadata":{"labels":{"a":?}}}`, `{"metadata":{"finalizers":?}}`,
		`{"metadata":{"deletionTimestamp":?}}`, `{"spec":{"priority":?}}`, `{"spec":{"overhead":{"cpu":?}}}`,
		`{"data":{"a":?}}`, `{"immutable":?}`, `{"Kind":?}`,
		`{"items":?}`, `{"items":{"maximum":?}}`, `{"items":{"maxItems":?}}`, `{"items":{"enum":?}}`, `{"items":{"default":?}}`,
	}
	for _, place := range places {
		for value := range strings.FieldsSeq(`null true 1 2.0 2.5 5000000000 "" "a" "YQ==" "2020-01-02T03:04:05+01:00" [] [null] [1] {}`) {
			content := decodedBody(t, strings.Replace(place, "?", value, 1))
			compareFromContent(t, content, reflect.TypeFor[corev1.Pod]())
			compareFromContent(t, content, reflect.TypeFor[corev1.Secret]())
			compareFromContent(t, content, reflect.TypeFor[apiextensionsv1.JSONSchemaProps]())
		}
	}
}
