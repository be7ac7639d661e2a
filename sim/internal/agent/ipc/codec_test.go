package ipc

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// fill generates a value for every field by reflection, so the test fails if the codec misses a new
// field.
func fill(t *rapid.T, v reflect.Value) {
	if v.Type() == reflect.TypeFor[time.Time]() {
		v.Set(reflect.ValueOf(time.Unix(0, rapid.Int64().Draw(t, "time")).UTC()))
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(string(rapid.SliceOfN(rapid.Byte(), 0, 20).Draw(t, "text")))
	case reflect.Bool:
		v.SetBool(rapid.Bool().Draw(t, "flag"))
	case reflect.Int, reflect.Int64:
		v.SetInt(rapid.Int64().Draw(t, "number"))
	case reflect.Uint64:
		v.SetUint(rapid.Uint64().Draw(t, "number"))
	case reflect.Uint8:
		v.SetUint(uint64(rapid.Byte().Draw(t, "byte")))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(t, v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), rapid.IntRange(0, 3).Draw(t, "length"), 3))
		for i := range v.Len() {
			fill(t, v.Index(i))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range rapid.IntRange(0, 3).Draw(t, "size") {
			name, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			fill(t, name)
			fill(t, value)
			v.SetMapIndex(name, value)
		}
	case reflect.Array:
		for i := range v.Len() {
			fill(t, v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			fill(t, v.Field(i))
		}
	default:
		t.Fatalf("a frame has a field of kind %s: add support for it to this test and to the codec", v.Kind())
	}
}

// anyFrame generates a frame of a random kind, with exactly one field set.
func anyFrame(t *rapid.T) *Frame {
	f := new(Frame)
	fields := reflect.ValueOf(f).Elem()
	field := fields.Field(rapid.IntRange(0, fields.NumField()-1).Draw(t, "kind"))
	if field.Kind() == reflect.Bool {
		field.SetBool(true)
		return f
	}
	fill(t, field)
	if f.End != nil {
		f.End.Aborted = false // only the coordinator sets it, so it is never sent
	}
	return f
}

// Any sequence of frames is received as it was sent.
func TestFrameRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var pipe bytes.Buffer
		c := NewWire(&pipe, &pipe)
		frames := rapid.SliceOfN(rapid.Custom(anyFrame), 1, 4).Draw(t, "frames")
		for _, f := range frames {
			if err := c.Send(f); err != nil {
				t.Fatal(err)
			}
		}
		for _, want := range frames {
			got, err := c.Receive()
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Fatalf("the frame was changed (-sent +received):\n%s", diff)
			}
		}
	})
}

// Appending to a received body does not overwrite the next one.
func TestBodiesDoNotOverlap(t *testing.T) {
	sent := &Frame{Ask: &Query{Points: []QuiescentPoint{{Arrivals: []protocol.Arrival{{Body: []byte("one")}, {Body: []byte("two")}}}}}}
	got, err := parseFrame(appendFrame(nil, sent), &headerCache{})
	if err != nil {
		t.Fatal(err)
	}
	_ = append(got.Ask.Points[0].Arrivals[0].Body, "and much more"...)
	if diff := cmp.Diff(sent.Ask.Points[0].Arrivals[1].Body, got.Ask.Points[0].Arrivals[1].Body); diff != "" {
		t.Errorf("the second body (-want +got):\n%s", diff)
	}
}

// A frame that is truncated or has a changed byte is rejected.
func TestCorruptFramesAreRejected(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var pipe bytes.Buffer
		if err := NewWire(nil, &pipe).Send(anyFrame(t)); err != nil {
			t.Fatal(err)
		}
		sent := pipe.Bytes()
		at := rapid.IntRange(0, len(sent)-1).Draw(t, "at")
		if f, err := NewWire(bytes.NewReader(sent[:at]), nil).Receive(); err == nil {
			t.Fatalf("cut after %d of %d bytes: received %+v", at, len(sent), f)
		}
		sent[at] ^= rapid.ByteRange(1, 255).Draw(t, "change")
		if f, err := NewWire(bytes.NewReader(sent), nil).Receive(); err == nil {
			t.Fatalf("byte %d changed: received %+v", at, f)
		}
	})
}

// Any input parses to a frame or an error, and a parsed frame survives another round trip.
func FuzzParseFrame(f *testing.F) {
	for _, seed := range []*Frame{
		{Hello: &Hello{Protocol: Version, Programs: []string{"p"}}},
		{Begin: &Begin{Seed: 7, Chances: protocol.Chances{1, 2}}},
		{Ask: &Query{Next: 7, Points: []QuiescentPoint{{Now: 1, Arrivals: []protocol.Arrival{{Kind: protocol.Request, Header: map[string]string{"Accept": "x"}, Body: []byte("{}")}}}, {Now: 2}}, NoReply: true}},
		{Alive: true},
		{Turn: &protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Send, ID: 3, Body: []byte("x")}}, Done: true}},
		{End: &protocol.Report{Leaks: []string{"a goroutine"}, Branches: []protocol.Branch{{Number: 7, At: time.Second}}, Blocks: []uint64{1 << 63}}},
	} {
		f.Add(appendFrame(nil, seed))
	}
	f.Add([]byte{'a', 0, 0, 0xff, 0xff, 0xff, 0xff, 0x0f}) // a list length that exceeds the remaining bytes
	f.Fuzz(func(t *testing.T, b []byte) {
		parsed, err := parseFrame(b, &headerCache{})
		if err != nil {
			return
		}
		again, err := parseFrame(appendFrame(nil, parsed), &headerCache{})
		if diff := cmp.Diff(parsed, again); err != nil || diff != "" {
			t.Errorf("error %v, the frame was changed (-read +written and read):\n%s", err, diff)
		}
	})
}
