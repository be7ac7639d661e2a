package codec

import (
	"errors"
	"io"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/streaming"
	"k8s.io/client-go/kubernetes/scheme"
)

// Each line of a watch is one event, however long it is, and the stream ends with the connection.
func TestWatchIsReadByLines(t *testing.T) {
	long := strings.Repeat("x", 100_000)
	text := `{"type":"ADDED","object":{"name":"a"}}` + "\n" + `{"type":"MODIFIED","object":{"name":"` + long + `"}}` + "\n" + `{"type":"DELETED","object":{"name":"a"}}`
	info, _ := runtime.SerializerInfoForMediaType(Remember(scheme.Codecs).SupportedMediaTypes(), runtime.ContentTypeJSON)
	d := streaming.NewDecoder(info.StreamSerializer.Framer.NewFrameReader(io.NopCloser(strings.NewReader(text))), info.StreamSerializer.Serializer)
	for _, want := range []metav1.WatchEvent{
		{Type: "ADDED", Object: runtime.RawExtension{Raw: []byte(`{"name":"a"}`)}},
		{Type: "MODIFIED", Object: runtime.RawExtension{Raw: []byte(`{"name":"` + long + `"}`)}},
		{Type: "DELETED", Object: runtime.RawExtension{Raw: []byte(`{"name":"a"}`)}},
	} {
		var got metav1.WatchEvent
		if _, _, err := d.Decode(nil, &got); err != nil || got.Type != want.Type || string(got.Object.Raw) != string(want.Object.Raw) {
			t.Fatalf("want %s with %d bytes, got %s with %d: %v", want.Type, len(want.Object.Raw), got.Type, len(got.Object.Raw), err)
		}
	}
	if _, _, err := d.Decode(nil, &metav1.WatchEvent{}); !errors.Is(err, io.EOF) {
		t.Errorf("want io.EOF at the end, got %v", err)
	}
}
