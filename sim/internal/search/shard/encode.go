package shard

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Encode returns the encoding of a run's options or result. Equal values have equal encodings. Unlike JSON and
// gob, it fails if it would lose something: the type of a number, a function, or an unexported field that is set.
// temp is the name of the session's temporary folder, which Decode replaces with that of its own.
func Encode(value any, temp string) ([]byte, error) {
	e := &encoder{temp: temp, revisions: map[engine.Revision]int{}}
	e.value(reflect.ValueOf(value).Elem())
	return e.out, e.err
}

// tempMark stands for the name of the temporary folder.
const tempMark = "\x00temp\x00"

// These tags precede a value of type any. Only the types of decoded JSON are supported.
const (
	tagNil = iota
	tagFalse
	tagTrue
	tagInt
	tagFloat
	tagString
	tagList
	tagMap
)

var (
	revisionType = reflect.TypeFor[engine.Revision]()
	anyType      = reflect.TypeFor[any]()
)

type encoder struct {
	out  []byte
	temp string
	// revisions numbers the revisions that were written, from 1. A trace refers to most of them several times.
	revisions map[engine.Revision]int
	err       error
}

func (e *encoder) number(n uint64) { e.out = binary.AppendUvarint(e.out, n) }

func (e *encoder) text(s string) {
	if e.temp != "" {
		s = strings.ReplaceAll(s, e.temp, tempMark)
	}
	e.number(uint64(len(s)))
	e.out = append(e.out, s...)
}

func (e *encoder) flag(set bool) bool {
	e.out = append(e.out, 0)
	if set {
		e.out[len(e.out)-1] = 1
	}
	return set
}

func (e *encoder) unsupported(t reflect.Type) {
	if e.err == nil {
		e.err = fmt.Errorf("cannot record a %s", t)
	}
}

func (e *encoder) value(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		e.flag(v.Bool())
	case v.CanInt():
		e.out = binary.AppendVarint(e.out, v.Int())
	case v.CanUint():
		e.number(v.Uint())
	case v.CanFloat():
		e.number(math.Float64bits(v.Float()))
	case kind == reflect.String:
		e.text(v.String())
	case kind == reflect.Array:
		e.items(v)
	case kind == reflect.Struct:
		e.fields(v)
	case v.Type() == anyType:
		e.json(v.Interface())
	case e.flag(!v.IsZero()):
		e.reference(v)
	}
}

// reference encodes a value that could be nil, and is not.
func (e *encoder) reference(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Pointer:
		e.value(v.Elem())
	case kind == reflect.Slice:
		e.number(uint64(v.Len()))
		e.items(v)
	case kind == reflect.Map && v.Type().Key().Kind() == reflect.String:
		e.number(uint64(v.Len()))
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			e.value(key)
			e.value(v.MapIndex(key))
		}
	case v.Type() == revisionType && v.Elem().Kind() == reflect.Pointer:
		e.revision(v.Interface().(engine.Revision))
	default:
		e.unsupported(v.Type())
	}
}

func (e *encoder) items(v reflect.Value) {
	for i := range v.Len() {
		e.value(v.Index(i))
	}
}

func (e *encoder) fields(v reflect.Value) {
	for i := range v.NumField() {
		if field := v.Field(i); field.CanInterface() {
			e.value(field)
		} else if !field.IsZero() {
			e.unsupported(v.Type())
		}
	}
}

func (e *encoder) revision(r engine.Revision) {
	known := e.revisions[r]
	if e.number(uint64(known)); known > 0 {
		return
	}
	e.revisions[r] = len(e.revisions) + 1
	e.value(reflect.ValueOf(r.Ref()))
	e.number(r.Version())
	e.json(r.Content())
}

func (e *encoder) json(value any) {
	switch v := value.(type) {
	case nil:
		e.number(tagNil)
	case bool:
		if v {
			e.number(tagTrue)
		} else {
			e.number(tagFalse)
		}
	case int64:
		e.number(tagInt)
		e.out = binary.AppendVarint(e.out, v)
	case float64:
		e.number(tagFloat)
		e.number(math.Float64bits(v))
	case string:
		e.number(tagString)
		e.text(v)
	case []any:
		if e.number(tagList); e.flag(v != nil) {
			e.number(uint64(len(v)))
		}
		for _, item := range v {
			e.json(item)
		}
	case map[string]any:
		if e.number(tagMap); e.flag(v != nil) {
			e.number(uint64(len(v)))
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			e.text(key)
			e.json(v[key])
		}
	default:
		e.unsupported(reflect.TypeOf(value))
	}
}
