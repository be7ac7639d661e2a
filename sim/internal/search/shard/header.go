// Package shard keeps the results of a sharded try. A shard appends the result of each run to its journal.
// A merge repeats the whole search, and takes the results from the journals instead of making those runs.
// A result is stored under a hash of the run's inputs, so a journal can save time but cannot change a finding.
//
// docs/guides/ci.md#sharding describes the method.
package shard

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
)

// A Header says which part of which search a journal belongs to.
type Header struct {
	// Index counts from 1 to Count.
	Index, Count int
	SearchFlags
	Identity
}

// SearchFlags are the flags that decide which runs a search makes.
type SearchFlags struct {
	Seed              uint64
	Budget, Histories int
	Choice            bundle.Overrides
	UnusedPermissions bool
}

// An Identity identifies what is searched.
type Identity struct {
	// Version and Platform are those of vmreplay.
	Version, Platform string
	// Commit is "" if it is not known.
	Commit string
	// Code is a hash of the operator's source code, and Inputs one of its CRDs, installation, samples and project file.
	// Both depend on the version of vmreplay too.
	Code, Inputs string
	// Source is a hash of the operator's Go files alone, which a later version can compare. Release 9a7be061 recorded none.
	Source string
}

// A property is one thing in which two searches must agree.
type property struct {
	name            string
	expected, found any
}

// compare returns an error that names the first property that differs.
func compare(properties ...property) error {
	for _, p := range properties {
		if p.expected != p.found {
			return fmt.Errorf("expected %s %v, found %v", p.name, p.expected, p.found)
		}
	}
	return nil
}

// Accepts returns an error if other is another version of vmreplay or of the operator.
func (s *Identity) Accepts(other *Identity) error {
	return compare(
		property{"vmreplay", s.Version, other.Version}, property{"the platform", s.Platform, other.Platform},
		property{"the commit", cmp.Or(s.Commit, other.Commit), cmp.Or(other.Commit, s.Commit)},
		property{"source code and a Go version with the hash", s.Code, other.Code},
		property{"CRDs, manifests, samples and settings with the hash", s.Inputs, other.Inputs},
	)
}

// AcceptsEarlier is Accepts for the subject of an earlier version of vmreplay, whose results are not used. It compares
// only what both subjects know, and returns the names of those properties. The caller leaves Code empty unless the
// earlier version has computed it.
func (s *Identity) AcceptsEarlier(other *Identity) (compared []string, _ error) {
	if bundle.IsLater(other.Version, s.Version) {
		return nil, fmt.Errorf("expected vmreplay %s or an earlier one, found %s", s.Version, other.Version)
	}
	for _, p := range []property{
		{"the commit", s.Commit, other.Commit},
		{"Go files with the hash", s.Source, other.Source},
		{"source code and a Go version with the hash", s.Code, other.Code},
	} {
		if p.expected == "" || p.found == "" {
			continue
		}
		if err := compare(p); err != nil {
			return nil, err
		}
		compared = append(compared, fmt.Sprintf("%s %.12s", p.name, p.found))
	}
	return compared, nil
}

// accepts returns an error if other is a shard of another search.
func (h *Header) accepts(other *Header) error {
	text := func(c bundle.Overrides) string {
		text, _ := json.Marshal(c) // it holds only strings
		return string(text)
	}
	histories := func(n int) string {
		if n < 0 {
			return "by default"
		}
		return fmt.Sprint(n)
	}
	return cmp.Or(compare(
		property{"--seed", h.Seed, other.Seed}, property{"--budget", h.Budget, other.Budget},
		property{"--histories", histories(h.Histories), histories(other.Histories)},
		property{"--unused-permissions", h.UnusedPermissions, other.UnusedPermissions},
		property{"the flags", text(h.Choice), text(other.Choice)}, property{"a shard count of", h.Count, other.Count},
	), h.Accepts(&other.Identity))
}
