package ipc

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A codec encodes or decodes a sequence of values. The functions below list each field once and
// serve both directions. Numbers are varints, and strings and lists are length-prefixed. Empty
// lists and maps decode as nil.
type codec struct {
	b       []byte // the bytes written so far, or still to be read
	reading bool
	err     error        // the first decoding error
	headers *headerCache // only for reading
}

// appendFrame appends the encoding of f to b.
func appendFrame(b []byte, f *Frame) []byte {
	c := codec{b: b}
	c.frame(f)
	return c.b
}

// parseFrame decodes what appendFrame encodes. Bodies share memory with b.
func parseFrame(b []byte, headers *headerCache) (*Frame, error) {
	c := codec{b: b, reading: true, headers: headers}
	var f Frame
	c.frame(&f)
	if c.err == nil && len(c.b) > 0 {
		c.err = fmt.Errorf("%d bytes are left over", len(c.b))
	}
	if c.err != nil {
		return nil, fmt.Errorf("lockstep: a frame of %d bytes cannot be read: %w", len(b), c.err)
	}
	return &f, nil
}

func (c *codec) frame(f *Frame) {
	kind := f.kind()
	c.byte(&kind)
	switch kind {
	case 'h':
		sub(c, &f.Hello, func(h *Hello) {
			number(c, &h.Protocol)
			list(c, &h.Programs, c.text)
			list(c, &h.Env, c.text)
		})
	case 'b':
		sub(c, &f.Begin, func(b *Begin) {
			number(c, &b.At)
			number(c, &b.Stuck)
			c.uint(&b.Seed)
			for i := range b.Chances {
				c.uint(&b.Chances[i])
			}
			c.flag(&b.Callers)
		})
	case 'a':
		sub(c, &f.Ask, func(a *Query) {
			list(c, &a.Points, func(q *QuiescentPoint) {
				number(c, &q.Now)
				list(c, &q.Arrivals, c.arrival)
			})
			c.flag(&a.NoReply)
			number(c, &a.Next)
			number(c, &a.Taken)
		})
	case 'l':
		f.Alive = true
	case 't':
		sub(c, &f.Turn, func(t *protocol.Turn) {
			list(c, &t.Actions, c.action)
			number(c, &t.At)
			c.flag(&t.Resume)
			number(c, &t.Until)
			number(c, &t.Lookahead)
			c.flag(&t.Done)
		})
	case 'u':
		sub(c, &f.Burst, c.burst)
	case 'p':
		sub(c, &f.Post, func(l *protocol.Letter) {
			c.text(&l.Method)
			c.text(&l.URL)
			number(c, &l.Status)
			c.header(&l.Header)
			c.bytes(&l.Body)
			c.text(&l.Failure)
			c.text(&l.Authorities)
		})
	case 'd':
		sub(c, &f.Discover, c.arrival)
	case 'f':
		sub(c, &f.Fork, func(fork *Fork) { list(c, &fork.Env, c.text) })
	case 'r':
		sub(c, &f.Reap, c.forked)
	case 'k':
		sub(c, &f.Forked, c.forked)
	case 'e':
		sub(c, &f.End, func(r *protocol.Report) {
			c.text(&r.Hung)
			list(c, &r.Leaks, c.text)
			list(c, &r.Branches, func(b *protocol.Branch) {
				number(c, &b.Number)
				number(c, &b.At)
			})
			c.flag(&r.Shared)
			list(c, &r.Blocks, c.uint)
			list(c, &r.CacheReads, c.cacheRead)
			list(c, &r.Reads, c.read)
		})
	default:
		c.fail(fmt.Errorf("unknown kind of frame %q", kind))
	}
}

// kind returns the first byte of the frame's encoding.
func (f *Frame) kind() byte {
	switch {
	case f.Hello != nil:
		return 'h'
	case f.Begin != nil:
		return 'b'
	case f.Ask != nil:
		return 'a'
	case f.Alive:
		return 'l'
	case f.Turn != nil:
		return 't'
	case f.Burst != nil:
		return 'u'
	case f.Post != nil:
		return 'p'
	case f.Discover != nil:
		return 'd'
	case f.End != nil:
		return 'e'
	case f.Fork != nil:
		return 'f'
	case f.Reap != nil:
		return 'r'
	case f.Forked != nil:
		return 'k'
	}
	return 0
}

func (c *codec) forked(f *Forked) {
	number(c, &f.Pid)
	number(c, &f.Status)
}

func (c *codec) burst(b *Burst) {
	number(c, &b.At)
	number(c, &b.Lookahead)
	c.action(&b.First)
	list(c, &b.Further, c.action)
}

func (c *codec) arrival(a *protocol.Arrival) {
	c.text((*string)(&a.Kind))
	c.text(&a.Process)
	c.uint(&a.ID)
	c.text(&a.Method)
	c.text(&a.Path)
	c.header(&a.Header)
	c.bytes(&a.Body)
	list(c, &a.Callers, c.text)
	c.text(&a.System)
	c.text(&a.Op)
	list(c, &a.Args, c.text)
	c.text(&a.Source)
	c.text(&a.Key)
	c.text(&a.Text)
	c.text(&a.Worker)
}

func (c *codec) cacheRead(r *protocol.CacheRead) {
	for _, text := range []*string{&r.APIVersion, &r.Kind, &r.Namespace, &r.Name, &r.Labels, &r.Fields} {
		c.text(text)
	}
	c.flag(&r.Found)
}

func (c *codec) read(r *protocol.Read) {
	c.text(&r.Source)
	c.text(&r.Name)
	c.cacheRead(&r.Cache)
	c.flag(&r.Found)
	c.flag(&r.Direct)
	list(c, &r.Callers, c.text)
}

func (c *codec) action(a *protocol.Action) {
	c.text((*string)(&a.Kind))
	c.uint(&a.ID)
	number(c, &a.Status)
	c.header(&a.Header)
	c.bytes(&a.Body)
	c.text(&a.Error)
	c.text(&a.Process)
	c.text(&a.Program)
	list(c, &a.Args, c.text)
}

// sub encodes a part of a frame, or allocates and decodes it.
func sub[T any](c *codec, part **T, fields func(*T)) {
	if c.reading {
		*part = new(T)
	}
	fields(*part)
}

func list[T any](c *codec, all *[]T, item func(*T)) {
	n := uint64(len(*all))
	c.uint(&n)
	if !c.reading {
		for i := range *all {
			item(&(*all)[i])
		}
		return
	}
	*all = slices.Grow(*all, int(min(n, 1024)))
	for ; n > 0 && c.err == nil; n-- {
		var zero T
		*all = append(*all, zero)
		item(&(*all)[len(*all)-1])
	}
}

func (c *codec) text(s *string) {
	n := uint64(len(*s))
	c.uint(&n)
	if c.reading {
		*s = string(c.take(n))
		return
	}
	c.b = append(c.b, *s...)
}

func (c *codec) bytes(b *[]byte) {
	n := uint64(len(*b))
	c.uint(&n)
	switch {
	case !c.reading:
		c.b = append(c.b, *b...)
	case n > 0:
		*b = slices.Clip(c.take(n)) // clipped, so that appending to the slice cannot overwrite the next field
	}
}

func (c *codec) flag(f *bool) {
	var b byte
	if *f {
		b = 1
	}
	c.byte(&b)
	*f = b == 1
}

func (c *codec) byte(v *byte) {
	if !c.reading {
		c.b = append(c.b, *v)
		return
	}
	if b := c.take(1); len(b) == 1 {
		*v = b[0]
	}
}

func number[T ~int | ~int64](c *codec, v *T) {
	if !c.reading {
		c.b = binary.AppendVarint(c.b, int64(*v))
		return
	}
	read, n := binary.Varint(c.b)
	*v = T(read)
	c.skip(n)
}

func (c *codec) uint(v *uint64) {
	if !c.reading {
		c.b = binary.AppendUvarint(c.b, *v)
		return
	}
	var n int
	*v, n = binary.Uvarint(c.b)
	c.skip(n)
}

// take consumes n bytes. It fails and returns nil if fewer remain.
func (c *codec) take(n uint64) []byte {
	if n > uint64(len(c.b)) {
		c.fail(fmt.Errorf("expected %d bytes more, found %d", n, len(c.b)))
		return nil
	}
	b := c.b[:n]
	c.b = c.b[n:]
	return b
}

// skip consumes a varint of n bytes. n is not positive if the varint was invalid.
func (c *codec) skip(n int) {
	if n <= 0 {
		c.fail(errors.New("expected a number, found none"))
		return
	}
	c.b = c.b[n:]
}

func (c *codec) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.b = nil
}
