// Package codec has clients of programs in this process decode what they have decoded before
// by copying it. A search plays thousands of runs, and most of what a controller reads in one
// it has read in another: to copy an object costs far less than to decode it.
package codec

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Remember wraps the codecs of a client. What it gives is what they give.
func Remember(codecs runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	r := cachingSerializer{NegotiatedSerializer: codecs}
	for _, info := range codecs.SupportedMediaTypes() {
		if info.MediaType == runtime.ContentTypeJSON {
			stream := *info.StreamSerializer
			info.Serializer, stream.Serializer, stream.Framer = decoder{info.Serializer}, decoder{stream.Serializer}, lineFramer{stream.Framer}
			info.StreamSerializer = &stream
		}
		r.media = append(r.media, info)
	}
	return r
}

type cachingSerializer struct {
	runtime.NegotiatedSerializer
	media []runtime.SerializerInfo
}

// SupportedMediaTypes implements runtime.NegotiatedSerializer.
func (r cachingSerializer) SupportedMediaTypes() []runtime.SerializerInfo { return r.media }

// A text is what was decoded, by what, and into what.
type cacheKey struct {
	recent.Hash
	by   runtime.Serializer
	into reflect.Type
}

type cacheEntry struct {
	object runtime.Object // never changed, nor handed out
	kind   schema.GroupVersionKind
}

var (
	mu      sync.Mutex
	decoded recent.Map[cacheKey, cacheEntry]
)

type decoder struct{ runtime.Serializer }

// Decode implements runtime.Decoder.
func (d decoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if defaults != nil || into != nil && !reflect.ValueOf(into).Elem().IsZero() {
		return d.Serializer.Decode(data, defaults, into)
	}
	this := cacheKey{recent.Text(data), d.Serializer, reflect.TypeOf(into)}
	mu.Lock()
	m, ok := decoded.Get(this)
	mu.Unlock()
	if !ok {
		return d.decodeAndCache(this, data, into)
	}
	object := m.object.DeepCopyObject()
	if into != nil {
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(object).Elem())
		object = into
	}
	return object, &m.kind, nil
}

// learn decodes what is new. An error, and an object in the place of the one that was asked
// for, are rare, and are not kept.
func (d decoder) decodeAndCache(this cacheKey, data []byte, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := d.Serializer.Decode(data, nil, into)
	if err != nil || kind == nil || into != nil && object != into {
		return object, kind, err
	}
	m := cacheEntry{object.DeepCopyObject(), *kind}
	mu.Lock()
	defer mu.Unlock()
	decoded.Put(this, m)
	return object, kind, nil
}
