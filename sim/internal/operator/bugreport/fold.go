package bugreport

import (
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A lineSet keeps a bounded number of log lines, and folds repetitions. A line is folded into an earlier
// line of the same shape (see shapeOf) if that is the previous line, or if the shape was already kept
// twice. The second copy is kept because it shows that the program returned to that message.
type lineSet struct {
	kept    []LogLine
	stamps  []string
	blocks  []int // the indexes in kept at which blocks end
	shapes  map[uint64]occurrence
	size    int
	omitted int
	buffer  []byte
}

type occurrence struct{ index, times int }

var shapeSeed = maphash.MakeSeed()

// shapeOf hashes a line without the words that contain a digit: times, IDs, addresses and most names.
func (s *lineSet) shapeOf(text string, frames []string) uint64 {
	b, start, digit := s.buffer[:0], 0, false
	for i := 0; i <= len(text); i++ {
		c := byte(' ')
		if i < len(text) {
			c = text[i]
		}
		if isDigit(c) || c|0x20 >= 'a' && c|0x20 <= 'z' || c == '-' || c == '.' || c == '/' {
			digit = digit || isDigit(c)
			continue
		}
		if !digit {
			b = append(b, text[start:i]...)
		}
		if c != ' ' {
			b = append(b, c)
		}
		start, digit = i+1, false
	}
	for _, f := range frames {
		b = append(b, f...)
	}
	s.buffer = b
	return maphash.Bytes(shapeSeed, b)
}

func (s *lineSet) add(at ReportPosition, text string, bare bool, trace *stack) {
	shape := s.shapeOf(text, trace.functions)
	seen, ok := s.shapes[shape]
	full := s.full(len(text), 4)
	if ok && (seen.index == len(s.kept)-1 || seen.times > 1 || s.full(len(text), 3)) {
		s.kept[seen.index].Count++
		return
	}
	if full || s.full(len(text), 3) && !mayBeError(text) {
		s.omitted++
		return
	}
	l, stamp := parseLine(text)
	if l.Body == "" {
		return
	}
	if s.full(len(text), 3) && l.Level != LevelError && l.Error == "" && l.Panic == nil {
		s.omitted++
		return
	}
	l.Origin, l.Bare = at, bare
	if l.Panic != nil && len(l.Panic.Functions) == 0 {
		l.Panic.Functions, l.Panic.Lines = trace.functions, trace.lines
	}
	if s.shapes == nil {
		s.shapes = map[uint64]occurrence{}
	}
	s.shapes[shape] = occurrence{len(s.kept), seen.times + 1}
	s.kept = append(s.kept, l)
	s.stamps = append(s.stamps, stamp)
	s.size += len(text)
}

// full reports whether one more line of the given size would exceed a share of the limits. The share is
// given in quarters: 3 means 75%.
func (s *lineSet) full(size, quarters int) bool {
	return len(s.kept) >= MaxLines*quarters/4 || s.size+size > maxKeptBytes*quarters/4
}

// mayBeError is a cheap test that spares most lines of a long log the parser.
func mayBeError(text string) bool {
	h, _ := parseHeader(text)
	return h.level == LevelError || slices.ContainsFunc([]string{"err", "ERR", "panic", "fatal"}, func(word string) bool { return strings.Contains(text, word) })
}

func (s *lineSet) endBlock() {
	if n := len(s.blocks); n == 0 || s.blocks[n-1] != len(s.kept) {
		s.blocks = append(s.blocks, len(s.kept))
	}
}

// ordered returns the lines, with each block that is newest first reversed.
func (s *lineSet) ordered() []LogLine {
	start := 0
	for _, end := range s.blocks {
		if newestFirst(s.stamps[start:end]) {
			slices.Reverse(s.kept[start:end])
		}
		start = end
	}
	return s.kept
}

// newestFirst reports whether the times have one format, never advance, and go back at least twice. A single step
// back, or one by a time zone's offset, is more likely a second clock.
func newestFirst(stamps []string) bool {
	var previous time.Time
	format, steps := -1, 0
	for _, stamp := range stamps {
		t, f := parseTime(stamp)
		switch {
		case f < 0:
			continue
		case format >= 0 && (f != format || t.After(previous)):
			return false
		case format >= 0 && t.Before(previous) && previous.Sub(t) < 25*time.Minute:
			steps++
		}
		previous, format = t, f
	}
	return steps >= 2
}

var timeFormats = []string{
	"2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05Z0700", "2006-01-02 15:04:05", "2006/01/02 15:04:05", "0102 15:04:05", "15:04:05",
}

// parseTime returns a time and a number for its format, which is negative if it is unknown.
func parseTime(stamp string) (time.Time, int) {
	if seconds, err := strconv.ParseFloat(strings.TrimPrefix(stamp, "epoch "), 64); err == nil {
		return time.UnixMicro(int64(seconds * 1e6)), len(timeFormats)
	}
	for i, format := range timeFormats {
		if t, err := time.Parse(format, strings.Replace(stamp, "T", " ", 1)); err == nil {
			return t, i
		}
	}
	return time.Time{}, -1
}
