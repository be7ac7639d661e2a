package shard

import (
	"bytes"
	"os"
	"testing"
)

var someSubject, firstKey, secondKey = KeyOf([]byte("subject")), KeyOf([]byte("first")), KeyOf([]byte("second"))

func openCache(t *testing.T, subject RunKey) *ResultCache {
	t.Helper()
	c, err := OpenCache(subject)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// filledCache stores two values in an empty cache, and returns its file.
func filledCache(t *testing.T) (path string) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	c := openCache(t, someSubject)
	defer c.Close()
	c.Put(firstKey, []byte("one"))
	c.Put(secondKey, []byte("two"))
	return c.journal.Path()
}

func TestCacheKeepsTheResultsOfEachSubject(t *testing.T) {
	filledCache(t)
	c, other := openCache(t, someSubject), openCache(t, KeyOf([]byte("other")))
	defer c.Close()
	defer other.Close()
	if own, foreign := c.Get(firstKey), other.Get(firstKey); string(own) != "one" || foreign != nil {
		t.Errorf("want the value only for its subject, found %q and %q", own, foreign)
	}
	if _, err := OpenCache(someSubject); err == nil {
		t.Error("want an error for a cache that is open")
	}
	if _, err := os.Stat(c.journal.Path()); err != nil {
		t.Errorf("want the open cache to stay: %v", err)
	}
}

func TestCacheIsBounded(t *testing.T) {
	filledCache(t)
	c := openCache(t, someSubject)
	defer c.Close()
	c.limit = c.journal.size()
	third := KeyOf([]byte("third"))
	if c.Put(third, []byte("three")); c.Get(third) != nil || c.Get(secondKey) == nil {
		t.Error("want a full cache to keep its values, and to take no more")
	}
}

func TestCacheSurvivesDamage(t *testing.T) {
	for name, c := range map[string]struct {
		damage func([]byte) []byte
		first  string
	}{
		"cut off":      {func(text []byte) []byte { return text[:len(text)-1] }, "one"},
		"flipped bit":  {func(text []byte) []byte { text[len(text)-1] ^= 1; return text }, "one"},
		"zeroed":       {func(text []byte) []byte { return make([]byte, len(text)) }, ""},
		"lost records": {func(text []byte) []byte { return append([]byte(magic), bytes.Repeat([]byte{0xff}, 99)...) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			path := filledCache(t)
			text, err := os.ReadFile(path)
			if err != nil || os.WriteFile(path, c.damage(text), 0o644) != nil {
				t.Fatalf("cannot damage %s: %v", path, err)
			}
			cache := openCache(t, someSubject)
			if first, second := cache.Get(firstKey), cache.Get(secondKey); string(first) != c.first || second != nil {
				t.Errorf("want %q and no damaged value, found %q and %q", c.first, first, second)
			}
			cache.Put(secondKey, []byte("again"))
			cache.Close()
			cache = openCache(t, someSubject)
			defer cache.Close()
			if got := cache.Get(secondKey); string(got) != "again" {
				t.Errorf("want the value that was stored after the damage, found %q", got)
			}
		})
	}
}
