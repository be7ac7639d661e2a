package page

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// A page that is too large drops its least important timelines and says so.
func TestTooLarge(t *testing.T) {
	const each = 20_000 // the approximate size of one timeline in the page
	var runs []Run
	for i, name := range []string{"a", "B", "c", "D"} { // a capital letter names a run with an unexpected verdict
		noise := make([]byte, each*3/4)
		rand.NewChaCha8([32]byte{byte(i)}).Read(noise)
		r := Run{Record: aRecord("")}
		r.Record.Blobs[0], _ = json.Marshal(noise)
		r.Scenario, r.Variant, r.Unexpected = fmt.Sprint(i/2), name, strings.Trim(name, "ac")
		runs = append(runs, r)
	}
	whole := len(write(t, runs))
	for room, want := range []string{"B", "B", "BD", "aBD", "aBcD"} {
		var b bytes.Buffer
		if err := Write(&b, runs, Options{limit: room*each + each/2}); err != nil {
			t.Fatal(err)
		}
		lost := len(runs) - len(want)
		noted := strings.Contains(b.String(), fmt.Sprintf("%d of its timelines were left out", lost))
		if got := withTimeline(t, b.String()); got != want || noted != (lost > 0) || b.Len() > whole-lost*each*9/10 {
			t.Errorf("room for %d: %d bytes of %d, timelines %s, want %s; noted: %v", room, b.Len(), whole, got, want, noted)
		}
	}
}

func withTimeline(t *testing.T, page string) (variants string) {
	t.Helper()
	_, text, _ := strings.Cut(page, `id="index">`)
	text, _, _ = strings.Cut(text, "<")
	z, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	var index struct{ Runs []entry }
	json.NewDecoder(z).Decode(&index)
	for _, r := range index.Runs {
		if r.Bundle >= 0 {
			variants += r.Variant
		}
	}
	return variants
}
