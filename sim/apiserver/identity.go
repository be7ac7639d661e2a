package apiserver

import (
	"encoding/binary"
	"hash/fnv"
	"math/rand/v2"
	"strconv"

	"github.com/google/uuid"
)

// identity makes the random parts of metadata. Each is drawn from the seed, the
// object's own name and a count, and not from one stream: the third pod of a
// generateName has the same name and UID in every order of the other writes, so
// the names of decision points survive a change of the schedule.
type identity struct {
	seed        uint64
	counts      map[string]uint64
	uncommitted []string // what was drawn since the last write
}

func (d *identity) source(use, kind, key string) *rand.Rand {
	id := use + " " + kind + " " + key
	if d.counts == nil {
		d.counts = make(map[string]uint64)
	}
	d.counts[id]++
	d.uncommitted = append(d.uncommitted, id)
	h := fnv.New64a()
	h.Write([]byte(id))
	h.Write(strconv.AppendUint([]byte{' '}, d.counts[id], 10))
	return rand.New(rand.NewPCG(d.seed, h.Sum64()))
}

// undo has what was drawn since the last write drawn again.
func (d *identity) rollback() {
	for _, id := range d.uncommitted {
		d.counts[id]--
	}
	d.uncommitted = nil
}

// uid is a random UUID (version 4) for the next object of this name.
func (d *identity) uid(kind, key string) string {
	r := d.source("uid", kind, key)
	var b uuid.UUID
	binary.LittleEndian.PutUint64(b[:], r.Uint64())
	binary.LittleEndian.PutUint64(b[8:], r.Uint64())
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return b.String()
}

// What kube-apiserver appends to generateName: five characters of an alphabet
// without vowels and look-alikes, to at most 58 of the base.
const (
	suffixAlphabet = "bcdfghjklmnpqrstvwxz2456789"
	suffixLength   = 5
	maxBaseLength  = 63 - suffixLength
)

// name completes a generateName.
func (d *identity) name(kind, namespace, base string) string {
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
