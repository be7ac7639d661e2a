// Package codec caches decoded objects for in-process clients. A search executes thousands of runs,
// in which a controller mostly reads the same objects, and copying an object is far cheaper than
// decoding it.
package codec

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Remember adds the cache to a client's codecs. The results are the same as without it.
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

// A cacheKey identifies the input, serializer and target type of a Decode call.
type cacheKey struct {
	recent.Hash
	by   runtime.Serializer
	into reflect.Type
}

type cacheEntry struct {
	object runtime.Object // never modified; callers get copies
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

// decodeAndCache handles a cache miss. It does not cache the rare cases: errors, and results whose
// type differs from that of the argument "into".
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
