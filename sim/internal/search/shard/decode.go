package shard

import (
	"encoding/binary"
	"errors"
	"math"
	"reflect"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Decode is the inverse of Encode. value points to a zero value of the type that was encoded.
func Decode(data []byte, value any, temp string) error {
	d := &decoder{in: data, temp: temp}
	if d.value(reflect.ValueOf(value).Elem()); d.failed || len(d.in) > 0 {
		return errors.New("the record is not the encoding of a value of this type")
	}
	return nil
}

// A revision is a revision of an object in a decoded trace.
type revision struct {
	ref     engine.Ref
	version uint64
	content map[string]any
}

func (r *revision) Ref() engine.Ref         { return r.ref }
func (r *revision) Version() uint64         { return r.version }
func (r *revision) Content() map[string]any { return r.content }

type decoder struct {
	in        []byte
	temp      string
	revisions []*revision
	failed    bool
}

func (d *decoder) fail() { d.in, d.failed = nil, true }

func (d *decoder) number() uint64 {
	n, size := binary.Uvarint(d.in)
	if size <= 0 {
		d.fail()
		return 0
	}
	d.in = d.in[size:]
	return n
}

func (d *decoder) signed() int64 {
	n := d.number()
	return int64(n>>1) ^ -int64(n&1)
}

func (d *decoder) flag() bool { return d.number() == 1 }

// length reads the number of some items, each of which takes at least a byte.
func (d *decoder) length() int {
	n := d.number()
	if n > uint64(len(d.in)) {
		d.fail()
		return 0
	}
	return int(n)
}

func (d *decoder) text() string {
	n := d.length()
	s := string(d.in[:n])
	d.in = d.in[n:]
	return strings.ReplaceAll(s, tempMark, d.temp)
}

func (d *decoder) value(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(d.flag())
	case v.CanInt():
		v.SetInt(d.signed())
	case v.CanUint():
		v.SetUint(d.number())
	case v.CanFloat():
		v.SetFloat(math.Float64frombits(d.number()))
	case kind == reflect.String:
		v.SetString(d.text())
	case kind == reflect.Array:
		d.items(v)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				d.value(field)
			}
		}
	case v.Type() == anyType:
		if value := d.json(); value != nil {
			v.Set(reflect.ValueOf(value))
		}
	case d.flag():
		d.reference(v)
	}
}

func (d *decoder) reference(v reflect.Value) {
	switch t := v.Type(); {
	case t.Kind() == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		d.value(v.Elem())
	case t.Kind() == reflect.Slice:
		n := d.length()
		v.Set(reflect.MakeSlice(t, n, n))
		d.items(v)
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		for range d.length() {
			key, item := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
			d.value(key)
			d.value(item)
			v.SetMapIndex(key, item)
		}
	case t == revisionType:
		v.Set(reflect.ValueOf(d.revision()))
	default:
		d.fail()
	}
}

func (d *decoder) items(v reflect.Value) {
	for i := range v.Len() {
		d.value(v.Index(i))
	}
}

func (d *decoder) revision() *revision {
	switch known := d.number(); {
	case known > uint64(len(d.revisions)):
		d.fail()
	case known > 0:
		return d.revisions[known-1]
	}
	r := &revision{}
	d.value(reflect.ValueOf(&r.ref).Elem())
	r.version = d.number()
	r.content, _ = d.json().(map[string]any)
	d.revisions = append(d.revisions, r)
	return r
}

func (d *decoder) json() any {
	switch tag := d.number(); tag {
	case tagNil:
	case tagFalse, tagTrue:
		return tag == tagTrue
	case tagInt:
		return d.signed()
	case tagFloat:
		return math.Float64frombits(d.number())
	case tagString:
		return d.text()
	case tagList:
		if !d.flag() {
			return []any(nil)
		}
		list := make([]any, d.length())
		for i := range list {
			list[i] = d.json()
		}
		return list
	case tagMap:
		if !d.flag() {
			return map[string]any(nil)
		}
		n := d.length()
		object := make(map[string]any, n)
		for range n {
			key := d.text()
			object[key] = d.json()
		}
		return object
	default:
		d.fail()
	}
	return nil
}
