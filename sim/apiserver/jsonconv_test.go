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
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/randfill"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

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
			compareParse(t, encoded)
			if bound := maxJSONSize(want); bound < len(encoded) {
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
			content := jsonconv.Parse([]byte(strings.Replace(place, "?", value, 1)))
			compareFromContent(t, content, reflect.TypeFor[corev1.Pod]())
			compareFromContent(t, content, reflect.TypeFor[corev1.Secret]())
			compareFromContent(t, content, reflect.TypeFor[apiextensionsv1.JSONSchemaProps]())
		}
	}
}

func compareParse(t *testing.T, document []byte) {
	t.Helper()
	var want map[string]any
	repeated, err := strictjson.UnmarshalStrict(document, &want)
	if err != nil || len(repeated) > 0 {
		want = nil
	}
	for _, got := range []map[string]any{jsonconv.Parse(document), jsonconv.ParseShared(document)} {
		if !reflect.DeepEqual(want, got) {
			t.Fatalf("%q: want %#v, got %#v", document, want, got)
		}
	}
}

func TestParseAgreesWithApimachinery(t *testing.T) {
	const document = `{"a":[0,-1,12 ,2.0,1e3,9223372036854775808,true,false,null,[],{}], "b":"x\n\"\\","c":"é\ud83d\/",` +
		`"metadata":{"managedFields":[{"fieldsV1":{"k:{\"n\":1}":{"a":{},"b":{}}}}]}}`
	for i := range len(document) + 1 {
		compareParse(t, []byte(document[:i]))
		for _, c := range append(strings.Split("{}[]\",:\\ \n\x00\xff0+-_a", ""), "") {
			compareParse(t, []byte(document[:i]+c+document[i:]))
			compareParse(t, []byte(document[:i]+c+document[min(i+1, len(document)):]))
		}
	}
	if jsonconv.Parse([]byte(strings.Repeat(`{"a":`, 20_000)+"1"+strings.Repeat("}", 20_000))) != nil {
		t.Error("Parse accepts deeper nesting than apimachinery")
	}
}
