package campaign

import (
	"testing"
	"time"
)

// The creation of the samples may take the whole search, and gets MinCreationTime however short the limit is.
func TestCreationOutlastsAShortLimit(t *testing.T) {
	for _, test := range []struct {
		name             string
		limit, end, want time.Duration
	}{
		{"a short limit", time.Second, time.Second, MinCreationTime},
		{"just below the minimum", MinCreationTime - 1, MinCreationTime - 1, MinCreationTime},
		{"the minimum", MinCreationTime, MinCreationTime, MinCreationTime},
		{"just above the minimum", MinCreationTime + 1, MinCreationTime + 1, MinCreationTime + 1},
		{"a long limit", time.Hour, time.Hour, time.Hour},
		{"a short search that begins late", time.Second, time.Minute + time.Second, time.Minute + MinCreationTime},
		{"a long search that ends before the limit", time.Hour, 45 * time.Minute, 45 * time.Minute},
	} {
		if got := NewClock(test.limit).CreationEnd(test.end); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}
