// Package codec caches decoded objects for in-process clients. A search executes thousands of runs, in which a controller
// mostly reads the same objects, and copying an object is far cheaper than decoding it. A new revision of an object is mostly
// made of the parts of earlier ones.
package codec

import (
	"errors"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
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
	memo.Hash
	by   runtime.Serializer
	into reflect.Type
}

type cacheEntry struct {
	object runtime.Object // never modified; callers get copies
	kind   schema.GroupVersionKind
}

var (
	// decoded holds results by their whole input.
	decoded memo.Memo[cacheKey, cacheEntry]
	// examples holds one result for each apiVersion and kind, which shows the type of the others.
	examples memo.Memo[cacheKey, cacheEntry]
)

// errUncached stands for the rare results that are not cached: errors, and objects whose type
// differs from that of the argument "into".
var errUncached = errors.New("the result is not cached")

type decoder struct{ runtime.Serializer }

// Decode implements runtime.Decoder.
func (d decoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if defaults != nil || into != nil && !reflect.ValueOf(into).Elem().IsZero() {
		return d.Serializer.Decode(data, defaults, into)
	}
	m, err := d.decodeCached(data, into)
	if err != nil {
		return d.Serializer.Decode(data, nil, into)
	}
	if into != nil {
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(m.object).Elem())
		m.object = into
	}
	return m.object, &m.kind, nil
}

// decodeCached returns an object that shares no memory with the cache.
func (d decoder) decodeCached(data []byte, into runtime.Object) (cacheEntry, error) {
	target := reflect.TypeOf(into)
	if _, isEvent := into.(*metav1.WatchEvent); isEvent { // it only wraps the text of an object, which is decoded next
		return d.decodeParts(data, target)
	}
	m, err := decoded.Get(cacheKey{memo.Text(data), d.Serializer, target}, func() (cacheEntry, error) { return d.decodeParts(data, target) })
	if err == nil {
		m.object = m.object.DeepCopyObject()
	}
	return m, err
}

// decodeParts decodes an object from its cached parts if it can, and as a whole otherwise.
func (d decoder) decodeParts(data []byte, into reflect.Type) (cacheEntry, error) {
	members, ok := membersOf(data)
	if !ok {
		return d.decodeWhole(data, into)
	}
	var typeMeta []byte
	for _, m := range members {
		if string(m.name) == "apiVersion" || string(m.name) == "kind" {
			typeMeta = append(append(typeMeta, m.name...), m.value...)
		}
	}
	example, err := examples.Get(cacheKey{memo.Text(typeMeta), d.Serializer, into}, func() (cacheEntry, error) { return d.decodeWhole(data, into) })
	if err != nil {
		return d.decodeWhole(data, into)
	}
	object := reflect.New(reflect.TypeOf(example.object).Elem())
	if fields := fieldsOf(object.Type().Elem()); fields == nil || fillStruct(object.Elem(), fields, members, 0) != nil {
		return d.decodeWhole(data, into)
	}
	return cacheEntry{object.Interface().(runtime.Object), example.kind}, nil
}

// decodeWhole decodes with the serializer itself, into a new object of the given type unless that is nil.
func (d decoder) decodeWhole(data []byte, target reflect.Type) (cacheEntry, error) {
	var into runtime.Object
	if target != nil {
		into = reflect.New(target.Elem()).Interface().(runtime.Object)
	}
	object, kind, err := d.Serializer.Decode(data, nil, into)
	if err != nil || kind == nil || into != nil && object != into {
		return cacheEntry{}, errUncached
	}
	return cacheEntry{object, *kind}, nil
}
