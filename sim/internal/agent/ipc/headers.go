package ipc

import (
	"maps"
	"slices"
	"strings"
)

type headerField struct{ name, value string }

// usualHeaderFields is how many fields can be sorted without an allocation.
const usualHeaderFields = 12

// header encodes the fields sorted by name, so that equal frames have equal encodings.
func (c *codec) header(h *map[string]string) {
	n := uint64(len(*h))
	c.uint(&n)
	if n == 0 {
		return
	}
	if c.reading {
		encoded := c.takeFields(n)
		*h = c.headers.decode(encoded)
		return
	}
	fields := make([]headerField, 0, usualHeaderFields)
	for name, value := range *h {
		fields = append(fields, headerField{name, value})
	}
	slices.SortFunc(fields, func(a, b headerField) int { return strings.Compare(a.name, b.name) })
	for i := range fields {
		c.text(&fields[i].name)
		c.text(&fields[i].value)
	}
}

// takeFields consumes n fields of a header, and returns their encoding. It returns nil if they are incomplete.
func (c *codec) takeFields(n uint64) []byte {
	before := c.b
	for ; n > 0 && c.err == nil; n-- {
		var name, value []byte
		c.bytes(&name)
		c.bytes(&value)
	}
	if c.err != nil {
		return nil
	}
	return before[:len(before)-len(c.b)]
}

// A headerCache holds the headers that a wire has received. Nearly every header equals an earlier one, and a copy of
// a map is much cheaper than a new map with new strings.
type headerCache struct {
	byEncoding map[string]map[string]string
	bytes      int
}

// maxCachedHeaderBytes is the size of the encodings above which a headerCache starts afresh.
const maxCachedHeaderBytes = 1 << 20

// decode takes a result of takeFields. The caller may change the header.
func (cache *headerCache) decode(encoded []byte) map[string]string {
	if header, isKnown := cache.byEncoding[string(encoded)]; isKnown {
		return maps.Clone(header)
	}
	header := map[string]string{}
	c := codec{b: encoded, reading: true}
	for len(c.b) > 0 {
		var f headerField
		c.text(&f.name)
		c.text(&f.value)
		header[f.name] = f.value
	}
	if cache.byEncoding == nil || cache.bytes > maxCachedHeaderBytes {
		*cache = headerCache{byEncoding: map[string]map[string]string{}}
	}
	cache.byEncoding[string(encoded)] = header
	cache.bytes += len(encoded)
	return maps.Clone(header)
}
