package compat

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// A Listing maps the name of each published item to a one-line description of it. In a file,
// each item is one line with a tab after the name. Lines that start with # are comments.
type Listing map[string]string

// ReadListing reads a listing from a file.
func ReadListing(path string) (Listing, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	l := Listing{}
	for i, line := range strings.Split(string(text), "\n") {
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, description, ok := strings.Cut(line, "\t")
		if !ok {
			return nil, fmt.Errorf("%s:%d: expected a name, a tab and a description, found %q", path, i+1, line)
		}
		if _, twice := l[name]; twice {
			return nil, fmt.Errorf("%s:%d: expected each name once, found %s again", path, i+1, name)
		}
		l[name] = description
	}
	return l, nil
}

// String returns the listing in its file format, sorted by name.
func (l Listing) String() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(l)) {
		fmt.Fprintf(&b, "%s\t%s\n", name, l[name])
	}
	return b.String()
}

// A Break is a released item that was removed or changed incompatibly.
type Break struct {
	Name     string
	Released string
	Current  string // empty if the item was removed
}

func (b Break) String() string {
	if b.Current == "" {
		return fmt.Sprintf("%s was removed: expected %s", b.Name, b.Released)
	}
	return fmt.Sprintf("%s was changed: expected %s, found %s", b.Name, b.Released, b.Current)
}

// breaks returns the released items for which current has no compatible item, sorted by name.
func breaks(released, current Listing, compatible func(released, current string) bool) []Break {
	var all []Break
	for _, name := range slices.Sorted(maps.Keys(released)) {
		if got, ok := current[name]; !ok || !compatible(released[name], got) {
			all = append(all, Break{name, released[name], got})
		}
	}
	return all
}
