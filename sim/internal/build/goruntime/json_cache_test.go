package goruntime

import (
	"bytes"
	"encoding/json"
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type document struct {
	Name   string
	When   time.Time
	Labels map[string]string
	Amount big.Int
	More   any
	Next   *document
	By     map[string]document
	Counts []int
}

// mutate changes every value that the document refers to.
func (d *document) mutate() {
	d.Labels["more"] = "x"
	d.Amount.Bits()[0]++
	d.More.(map[string]any)["list"].([]any)[1].(map[string]any)["x"] = "z"
	d.Next.Name = "another"
	d.By["one"].Counts[0] = 7
	_ = append(d.Counts[:1], 8)
}

const text = `{"Name": "a", "When": "2026-01-02T03:04:05+06:00", "Labels": {"a": "1", "b": "2", "c": "3", "d": "4"}, "Amount": 123456789012345678901234567890,
	"More": {"list": [1, {"x": "y"}], "none": null}, "Next": {"Name": "b"}, "By": {"one": {"Counts": [1]}}, "Counts": [1, 2, 3]}`

// A cached decode equals the result of a Decoder, which has no cache, and shares no memory with
// earlier results.
func TestBubbleCachedDecodeIsEqual(t *testing.T) {
	if seedRun == nil {
		return
	}
	synctest.Test(t, func(*testing.T) {
		seedRun(1, [5]uint64{})
		for range 5 {
			var want, got document
			if err := json.NewDecoder(strings.NewReader(text)).Decode(&want); err != nil {
				t.Fatal(err)
			}
			if err := json.Unmarshal([]byte(text), &got); err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(got, want) || cap(got.Counts) != cap(want.Counts) {
				t.Fatalf("got %+v, want %+v", got, want)
			}
			if got, want := slices.Collect(maps.Keys(got.Labels)), slices.Collect(maps.Keys(want.Labels)); !slices.Equal(got, want) {
				t.Errorf("the labels are in the order %v, want %v", got, want)
			}
			got.mutate()
			if err := json.Unmarshal([]byte(text), &want); err != nil || want.Next.Name != "b" { // into a non-empty value
				t.Errorf("error %v, next %+v", err, want.Next)
			}
		}
	})
}

// Decoding a document again allocates less, because the result is copied.
func TestBubbleCachedDecodeAllocatesLess(t *testing.T) {
	if seedRun == nil {
		return
	}
	long := []byte(`[` + strings.Repeat(`{"a": 1.5, "a": 2.5, "a": 3.5}, `, 100) + `{}]`)
	uncached := testing.AllocsPerRun(10, func() { _ = json.NewDecoder(bytes.NewReader(long)).Decode(new([]map[string]float64)) })
	cached := testing.AllocsPerRun(10, func() { _ = json.Unmarshal(long, new([]map[string]float64)) })
	if cached > uncached/2 {
		t.Errorf("%v allocations with the cache, %v without", cached, uncached)
	}
}

// unmarshalCalls counts the calls of UnmarshalJSON below.
var unmarshalCalls int

type counted struct{ Own customString }

type customString string

func (o *customString) UnmarshalJSON(b []byte) error {
	unmarshalCalls++
	return json.Unmarshal(b, (*string)(o))
}

// The cache skips neither the program's own unmarshalers nor decoding errors.
func TestBubbleRunsOwnUnmarshalers(t *testing.T) {
	if seedRun == nil {
		return
	}
	for i := range 3 {
		long := `{"Own": "` + strings.Repeat("x", 100) + `"}`
		var c counted
		if err := json.Unmarshal([]byte(long), &c); err != nil || unmarshalCalls != i+1 || len(c.Own) != 100 {
			t.Errorf("decode %d: error %v, %d calls, %q", i+1, err, unmarshalCalls, c.Own)
		}
		if err := json.Unmarshal([]byte(long[:len(long)-1]), new(document)); err == nil {
			t.Error("a truncated document decodes without an error")
		}
	}
}
