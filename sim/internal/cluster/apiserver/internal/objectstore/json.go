package objectstore

import (
	"bytes"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// JSONFrame wraps an encoded object in a watch event.
func JSONFrame(eventType string, object []byte) []byte {
	frame := make([]byte, 0, len(object)+len(eventType)+len(`{"type":"","object":}`+"\n"))
	frame = append(append(frame, `{"type":"`...), eventType...)
	frame = append(append(frame, `","object":`...), object...)
	return append(frame, "}\n"...)
}

const metadataPrefix = `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":`

// MetadataJSON encodes the object as PartialObjectMetadata.
func (o *Object) MetadataJSON() []byte {
	b := append(make([]byte, 0, 512), metadataPrefix...)
	return append(kind.AppendJSON(b, o.Meta()), '}')
}

// JSON returns the wire encoding, with sorted keys. It is shared and must not be modified.
func (o *Object) JSON() []byte {
	if o.wire == nil {
		o.wire = jsonmap.Encode(ownership.WithFieldSetTexts(o.content))
	}
	return o.wire
}

// ItemJSON returns the object as a list item. Items of built-in kinds omit apiVersion and kind, so
// the caches of typed clients that were filled from a list lack them too.
func (o *Object) ItemJSON() []byte {
	if o.res.IsCustom {
		return o.JSON()
	}
	if o.item == nil {
		wire, prefix := o.JSON(), o.res.ItemPrefix
		if bytes.HasPrefix(wire, prefix) {
			o.item = append(append(make([]byte, 0, len(wire)), '{'), wire[len(prefix):]...)
		} else {
			bare := jsonmap.With(o.content, "kind", nil)
			delete(bare, "apiVersion")
			o.item = kind.AppendJSON(nil, bare)
		}
	}
	return o.item
}

// WatchFrame returns the object as a JSON watch event.
func (o *Object) WatchFrame(eventType string) []byte {
	if o.frameType != eventType {
		o.frameType, o.frame = eventType, JSONFrame(eventType, o.JSON())
	}
	return o.frame
}
