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

// A page that is too large loses the timelines that matter least, and says so.
func TestTooLarge(t *testing.T) {
	const each = 20_000 // bytes of a timeline in the page, about
	var runs []Run
	for i, name := range []string{"a", "B", "c", "D"} { // capitals are not as expected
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
		told := strings.Contains(b.String(), fmt.Sprintf("lacks %d of its timelines", lost))
		if got := withTimeline(t, b.String()); got != want || told != (lost > 0) || b.Len() > whole-lost*each*9/10 {
			t.Errorf("room for %d: %d bytes of %d, timelines %s, want %s; told: %v", room, b.Len(), whole, got, want, told)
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
