package patch

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
)

// A match is the result of looking for an edit's place in one file.
type match struct {
	// IsDeclared reports whether the file has the declaration of the edit's anchor.
	IsDeclared bool
	Splices    []storedSplice
	// Mismatch says why the edit does not fit that declaration.
	Mismatch string
}

type storedSplice struct {
	Start, End int
	Text       string
}

func findMatch(f *file, e SourceEdit) (match, error) {
	if err := f.parse(); err != nil {
		return match{}, err
	}
	declaration := e.anchor.declarationIn(f)
	if declaration == nil {
		return match{}, nil
	}
	m := match{IsDeclared: true}
	splices, mismatch := e.splices(f, declaration)
	if mismatch != nil {
		m.Mismatch = mismatch.Error()
	}
	for _, s := range splices {
		m.Splices = append(m.Splices, storedSplice{Start: s.start, End: s.end, Text: s.text})
	}
	return m, nil
}

func (m match) splices() (all []splice) {
	for _, s := range m.Splices {
		all = append(all, splice{span: span{start: s.Start, end: s.End}, text: s.Text})
	}
	return all
}

// A matchCache spares a Patcher the parsing, which takes most of its time. A key is the hash of an edit and of a file's
// content, so a change of either one misses the cache.
type matchCache struct {
	loaded, used map[string]match
	hasMissed    bool
}

func (c *matchCache) get(f *file, e SourceEdit) (match, error) {
	key := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%x %#v", f.digest, e)))
	m, isLoaded := c.loaded[key]
	if !isLoaded {
		var err error
		m, err = findMatch(f, e)
		if err != nil {
			return match{}, err
		}
		c.hasMissed = true
	}
	c.used[key] = m
	return m, nil
}

// LoadMatches takes a result of NewMatches, which the same version of this package must have made. It ignores malformed text.
func (p *Patcher) LoadMatches(text []byte) {
	if err := json.Unmarshal(text, &p.matches.loaded); err != nil {
		p.matches.loaded = nil
	}
}

// NewMatches returns the places of all edits so far, or nil if LoadMatches has supplied them all.
func (p *Patcher) NewMatches() []byte {
	if !p.matches.hasMissed {
		return nil
	}
	text, _ := json.Marshal(p.matches.used) // cannot fail for these types
	return text
}
