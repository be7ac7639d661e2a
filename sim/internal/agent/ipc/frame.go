package ipc

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Version is the version of the frame format. The parent checks it in the first frame. Increment
// it whenever the encoding of a frame or of the messages in it changes. A new kind of frame needs no
// new version if the parent can do without a child that exits on it, as it can after Fork.
const Version = 17

// A Frame is one message between parent and child; exactly one field is set. The child starts with
// Hello. For each run the parent sends Begin, the child sends Ask frames until a Turn says Done,
// and the child finishes with End. Before a Turn the parent may send a Post, which the child
// answers with a Post.
type Frame struct {
	Hello *Hello
	Begin *Begin
	Ask   *Query
	Alive bool // heartbeat during a long sleep of the child
	Turn  *protocol.Turn
	Burst *Burst // in place of a Turn
	Post  *protocol.Letter
	End   *protocol.Report
	// Discover is an API discovery request, sent while the child's programs are running. The reply
	// is a Turn with one action.
	Discover *protocol.Arrival
	// Fork and Reap go to a child that serves as a template, in place of Begin. The template answers both with Forked.
	Fork   *Fork
	Reap   *Forked
	Forked *Forked
}

// Fork asks a child for a copy of itself, whose pipes the parent has just sent with SendPipes. The copy starts with Hello.
type Fork struct {
	Env []string // the variables that the copy sets, as NAME=value
}

// Forked describes a copy of a template.
type Forked struct {
	Pid    int // 0 if the template could not fork
	Status int // the syscall.WaitStatus, in the answer to Reap
}

// Hello describes the child.
type Hello struct {
	Protocol int
	Programs []string // the names of the child's programs, sorted
	Env      []string // the environment in which to start further children of this program
}

// Begin starts a run.
type Begin struct {
	At      time.Duration // the virtual time at which the child joins the run
	Stuck   time.Duration
	Seed    uint64
	Chances protocol.Chances
	Callers bool
}

// A Query holds one or more calls of Engine.Quiesced, in time order. The parent's next frame
// answers the last one.
type Query struct {
	Points  []QuiescentPoint
	NoReply bool          // the child does not wait for an answer
	Next    time.Duration // when the child's next timer fires, or UnknownTimer
	Taken   int           // how many of burst.Further the child has carried out since its last query
}

// A QuiescentPoint is a virtual time at which all goroutines of a synctest bubble were blocked,
// with the requests, log lines and other messages produced since the previous such time.
type QuiescentPoint struct {
	Now      time.Duration
	Arrivals []protocol.Arrival
}

// headSize is the size of a frame's header: four magic bytes, then the length and the CRC-32C of
// the content, both big-endian. The header exposes a stray write to the pipe, whether it falls
// between two frames or inside one.
const headSize = 12

var magic = []byte("vmr\x00")

// maxFrame limits a frame's length. initialAlloc limits the memory allocated for bytes that have
// not arrived yet.
const (
	maxFrame     = 1 << 30
	initialAlloc = 1 << 20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A Wire carries frames over a pair of pipes. Each direction is used by one goroutine at a time.
type Wire struct {
	r       *bufio.Reader
	w       io.Writer
	out     []byte
	headers headerCache
}

// NewWire returns a Wire that receives from r and sends to w.
func NewWire(r io.Reader, w io.Writer) *Wire {
	return &Wire{r: bufio.NewReaderSize(r, 64<<10), w: w}
}

// Send writes one frame with one call of Write.
func (c *Wire) Send(f *Frame) error {
	b := appendFrame(append(c.out[:0], make([]byte, headSize)...), f)
	c.out = b
	content := b[headSize:]
	if len(content) > maxFrame {
		return fmt.Errorf("lockstep: expected a frame of at most %d bytes, found one of %d", maxFrame, len(content))
	}
	copy(b, magic)
	binary.BigEndian.PutUint32(b[4:], uint32(len(content)))
	binary.BigEndian.PutUint32(b[8:], crc32.Checksum(content, castagnoli))
	_, err := c.w.Write(b)
	return err
}

// Receive reads one frame. It returns io.EOF if the other side closed the pipe between two frames.
func (c *Wire) Receive() (*Frame, error) {
	var head [headSize]byte
	if n, err := io.ReadFull(c.r, head[:]); err != nil {
		return nil, truncated(err, n, headSize)
	}
	n := binary.BigEndian.Uint32(head[4:])
	if !bytes.Equal(head[:4], magic) || n > maxFrame {
		return nil, fmt.Errorf("lockstep: expected a frame, found %q: something else writes to the pipe (file descriptor %d)", c.context(head[:]), fdToParent)
	}
	content, err := c.read(int(n))
	if err != nil {
		return nil, err
	}
	if crc32.Checksum(content, castagnoli) != binary.BigEndian.Uint32(head[8:]) {
		return nil, fmt.Errorf("lockstep: a frame of %d bytes has a wrong checksum: something else writes to the pipe (file descriptor %d)", n, fdToParent)
	}
	return parseFrame(content, &c.headers)
}

// read reads the content of a frame into new memory.
func (c *Wire) read(n int) ([]byte, error) {
	content := make([]byte, 0, min(n, initialAlloc))
	for len(content) < n {
		piece := min(n-len(content), max(len(content), initialAlloc))
		content = slices.Grow(content, piece)
		got, err := io.ReadFull(c.r, content[len(content):len(content)+piece])
		content = content[:len(content)+got]
		if err != nil {
			return nil, truncated(err, headSize+len(content), headSize+n)
		}
	}
	return content, nil
}

// context returns an invalid header and the bytes that follow it, for an error message.
func (c *Wire) context(head []byte) []byte {
	more, _ := c.r.Peek(min(c.r.Buffered(), 60)) // peeking at buffered bytes cannot fail
	return slices.Concat(head, more)
}

// A TruncatedFrameError means that only part of a frame arrived.
type TruncatedFrameError struct {
	got, want int // bytes received and bytes expected
	cause     error
}

func (e *TruncatedFrameError) Error() string {
	return fmt.Sprintf("it stopped in the middle of a frame, after %d of %d bytes", e.got, e.want)
}

func (e *TruncatedFrameError) Unwrap() error { return e.cause }

// truncated adds to a read error how much of the frame had arrived, if any had.
func truncated(err error, got, want int) error {
	if got == 0 {
		return err
	}
	return &TruncatedFrameError{got, want, err}
}

// UnknownTimer replaces the time of the next timer if this Go version's timers cannot be read.
const UnknownTimer = time.Duration(-1)
