// Package protobuf converts the bodies and watch events of the Kubernetes API between JSON and protobuf.
package protobuf

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"

	metainternal "k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// Magic is the prefix of every body.
const Magic = "k8s\x00"

// Marshal encodes an object without an envelope.
func Marshal(object any) ([]byte, error) {
	m, ok := object.(interface{ Marshal() ([]byte, error) })
	if !ok {
		return nil, fmt.Errorf("%T has no protobuf encoding", object)
	}
	return m.Marshal()
}

// Envelop wraps a message in the envelope that names its kind.
func Envelop(gvk schema.GroupVersionKind, message []byte) []byte {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind}, Raw: message}
	body := make([]byte, len(Magic)+envelope.Size())
	_, _ = envelope.MarshalTo(body[copy(body, Magic):]) // strings and bytes can always be encoded
	return body
}

// Frame encodes a length-prefixed watch event.
func Frame(eventType string, object []byte) []byte {
	event := metav1.WatchEvent{Type: eventType, Object: runtime.RawExtension{Raw: object}}
	size := event.Size()
	frame := binary.BigEndian.AppendUint32(make([]byte, 0, 4+size), uint32(size))[:4+size]
	_, _ = event.MarshalTo(frame[4:]) // strings and bytes can always be encoded
	return frame
}

// A Transcoder converts the objects, lists and Status of a scheme, and those of meta.k8s.io. Its methods return nil for
// any other input.
type Transcoder struct{ Scheme *runtime.Scheme }

func (t Transcoder) newObject(gvk schema.GroupVersionKind) (runtime.Object, error) {
	if gvk.Group == metav1.GroupName {
		return metainternal.Scheme.New(gvk)
	}
	return t.Scheme.New(gvk)
}

// FromJSON converts a body to protobuf.
func (t Transcoder) FromJSON(text []byte) []byte {
	var about metav1.TypeMeta
	if utiljson.Unmarshal(text, &about) != nil {
		return nil
	}
	object, err := t.newObject(about.GroupVersionKind())
	if err != nil || utiljson.Unmarshal(text, object) != nil {
		return nil
	}
	message, err := Marshal(object)
	if err != nil {
		return nil
	}
	return Envelop(about.GroupVersionKind(), message)
}

// ToJSON converts a body to JSON.
func (t Transcoder) ToJSON(body []byte) []byte {
	var envelope runtime.Unknown
	if inside, ok := bytes.CutPrefix(body, []byte(Magic)); !ok || envelope.Unmarshal(inside) != nil {
		return nil
	}
	object, _ := t.newObject(envelope.GroupVersionKind()) // nil for an unknown kind
	if u, ok := object.(interface{ Unmarshal([]byte) error }); !ok || u.Unmarshal(envelope.Raw) != nil {
		return nil
	}
	object.GetObjectKind().SetGroupVersionKind(envelope.GroupVersionKind())
	text, _ := json.Marshal(object) // nil after an error
	return text
}

// FrameFromJSON is FromJSON for a watch event.
func (t Transcoder) FrameFromJSON(text []byte) []byte {
	var event metav1.WatchEvent
	if utiljson.Unmarshal(text, &event) != nil {
		return nil
	}
	return Frame(event.Type, t.FromJSON(event.Object.Raw))
}

// FrameToJSON is ToJSON for a watch event.
func (t Transcoder) FrameToJSON(frame []byte) []byte {
	var event metav1.WatchEvent
	if len(frame) < 4 || event.Unmarshal(frame[4:]) != nil {
		return nil
	}
	if event.Object.Raw = t.ToJSON(event.Object.Raw); event.Object.Raw == nil {
		return nil
	}
	text, _ := json.Marshal(event) // nil after an error
	return text
}
