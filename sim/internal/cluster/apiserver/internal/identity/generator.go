// Package identity generates the UIDs and the name suffixes of objects from the seed of a run.
package identity

import (
	"encoding/binary"
	"hash/fnv"
	"math/rand/v2"
	"strconv"

	"github.com/google/uuid"
)

// A NameGenerator generates UIDs and name suffixes. Each is derived from the seed, the object's name and a
// counter instead of one shared random stream. The third pod with a given generateName thus has the
// same name and UID however other writes are ordered. The names of a run's steps (decision points)
// contain object names, so they too stay the same when faults reorder the run.
type NameGenerator struct {
	Seed        uint64
	counts      map[string]uint64
	uncommitted []string // the counters incremented since the last write
}

func (d *NameGenerator) source(use, kind, key string) *rand.Rand {
	id := use + " " + kind + " " + key
	if d.counts == nil {
		d.counts = make(map[string]uint64)
	}
	d.counts[id]++
	d.uncommitted = append(d.uncommitted, id)
	h := fnv.New64a()
	h.Write([]byte(id))
	h.Write(strconv.AppendUint([]byte{' '}, d.counts[id], 10))
	return rand.New(rand.NewPCG(d.Seed, h.Sum64()))
}

// Commit marks a write, which keeps the values generated so far.
func (d *NameGenerator) Commit() { d.uncommitted = d.uncommitted[:0] }

// Rollback restores the counters to the last write, so the same values are generated again.
func (d *NameGenerator) Rollback() {
	for _, id := range d.uncommitted {
		d.counts[id]--
	}
	d.uncommitted = nil
}

// UID returns a random version 4 UUID for the next object with this name.
func (d *NameGenerator) UID(kind, key string) string {
	r := d.source("uid", kind, key)
	var b uuid.UUID
	binary.LittleEndian.PutUint64(b[:], r.Uint64())
	binary.LittleEndian.PutUint64(b[8:], r.Uint64())
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return b.String()
}

// kube-apiserver cuts generateName to 58 characters and appends five from an alphabet without
// vowels and look-alike characters.
const (
	suffixAlphabet = "bcdfghjklmnpqrstvwxz2456789"
	suffixLength   = 5
	maxBaseLength  = 63 - suffixLength
)

// Name appends a random suffix to a generateName.
func (d *NameGenerator) Name(kind, namespace, base string) string {
	if len(base) > maxBaseLength {
		base = base[:maxBaseLength]
	}
	r := d.source("name", kind, namespace+"/"+base)
	name := []byte(base)
	for range suffixLength {
		name = append(name, suffixAlphabet[r.IntN(len(suffixAlphabet))])
	}
	return string(name)
}
