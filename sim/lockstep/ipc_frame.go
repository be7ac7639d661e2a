package lockstep

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"time"
)

// protocol is the version of the frame format. The parent checks it in the first frame. Increment
// it whenever the encoding of a frame or of the messages in it changes.
const protocol = 17

// A frame is one message between parent and child; exactly one field is set. The child starts with
// Hello. For each run the parent sends Begin, the child sends Ask frames until a Turn says Done,
// and the child finishes with End. Before a Turn the parent may send a Post, which the child
// answers with a Post.
type frame struct {
	Hello *hello
	Begin *begin
	Ask   *query
	Alive bool // heartbeat during a long sleep of the child
	Turn  *Turn
	Burst *burst // in place of a Turn
	Post  *Letter
	End   *Report
	// Discover is an API discovery request, sent while the child's programs are running. The reply
	// is a Turn with one action.
	Discover *Arrival
}

// hello describes the child.
type hello struct {
	Protocol int
	Programs []string // the names of the child's programs, sorted
	Env      []string // the environment in which to start further children of this program
}

// begin starts a run.
type begin struct {
	At      time.Duration // the virtual time at which the child joins the run
	Stuck   time.Duration
	Seed    uint64
	Chances Chances
	Callers bool
}

// A query holds one or more calls of Engine.Quiesced, in time order. The parent's next frame
// answers the last one.
type query struct {
	Points  []quiescentPoint
	NoReply bool          // the child does not wait for an answer
	Next    time.Duration // when the child's next timer fires, or unknownTimer
	Taken   int           // how many of burst.Further the child has carried out since its last query
}

// A quiescentPoint is a virtual time at which all goroutines of a synctest bubble were blocked,
// with the requests, log lines and other messages produced since the previous such time.
type quiescentPoint struct {
	Now      time.Duration
	Arrivals []Arrival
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

// A wire carries frames over a pair of pipes. Each direction is used by one goroutine at a time.
type wire struct {
	r       *bufio.Reader
	w       io.Writer
	out     []byte
	headers headerCache
}

func newWire(r io.Reader, w io.Writer) *wire {
	return &wire{r: bufio.NewReaderSize(r, 64<<10), w: w}
}

// send writes one frame with one call of Write.
func (c *wire) send(f *frame) error {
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

// receive reads one frame. It returns io.EOF if the other side closed the pipe between two frames.
func (c *wire) receive() (*frame, error) {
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
func (c *wire) read(n int) ([]byte, error) {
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
func (c *wire) context(head []byte) []byte {
	more, _ := c.r.Peek(min(c.r.Buffered(), 60)) // peeking at buffered bytes cannot fail
	return slices.Concat(head, more)
}

// A truncatedFrameError means that only part of a frame arrived.
type truncatedFrameError struct {
	got, want int // bytes received and bytes expected
	cause     error
}

func (e *truncatedFrameError) Error() string {
	return fmt.Sprintf("it stopped in the middle of a frame, after %d of %d bytes", e.got, e.want)
}

func (e *truncatedFrameError) Unwrap() error { return e.cause }

// truncated adds to a read error how much of the frame had arrived, if any had.
func truncated(err error, got, want int) error {
	if got == 0 {
		return err
	}
	return &truncatedFrameError{got, want, err}
}
