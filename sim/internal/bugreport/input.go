package bugreport

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var errTooLarge = fmt.Errorf("the input is larger than the limit of %d GiB: keep only the minutes around the failure", MaxInputBytes>>30)

// totalSize returns the size of the files, or 0 if one of them is a stream.
func totalSize(paths []string) (int64, error) {
	total, known := int64(0), true
	for _, path := range paths {
		if path == "-" {
			known = false
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			return 0, fmt.Errorf("cannot read the report: %w", err)
		}
		if info.IsDir() {
			return 0, fmt.Errorf("%s is a directory: name the files of the report", path)
		}
		known = known && info.Mode().IsRegular()
		total += info.Size()
		if total > MaxInputBytes {
			return 0, fmt.Errorf("%s: %w", path, errTooLarge)
		}
	}
	if !known {
		return 0, nil
	}
	return total, nil
}

// A meter counts the bytes read from all inputs, reports progress and enforces MaxInputBytes on streams.
type meter struct {
	from                  io.Reader
	read, reported, total int64
	progress              func(read, total int64)
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.from.Read(p)
	m.read += int64(n)
	if m.read > MaxInputBytes {
		return 0, errTooLarge
	}
	if m.read-m.reported >= 1<<20 {
		m.report()
	}
	return n, err
}

func (m *meter) report() {
	m.reported = m.read
	if m.progress != nil {
		m.progress(m.read, m.total)
	}
}

func (c *collector) readFile(path string, stdin io.Reader, m *meter) error {
	if path == "-" {
		if stdin == nil {
			return errors.New("there is no standard input: name the file of the report")
		}
		path, m.from = "stdin", stdin
	} else {
		f, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("cannot read the report: %w", err)
		}
		defer f.Close()
		m.from = f
	}
	text, err := decode(m)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	doc := markdown{block: block{collector: c}, plain: filepath.Ext(path) == ".log"}
	lines := bufio.NewScanner(text)
	lines.Buffer(make([]byte, 64<<10), 2*maxLineBytes)
	lines.Split(splitLines())
	for n := 1; lines.Scan(); n++ {
		doc.add(Origin{path, n}, clean(lines.Text()))
	}
	doc.block.end()
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// decode converts UTF-16, with or without a byte order mark, to UTF-8. It refuses binary files.
func decode(r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	head, err := buffered.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	order := unicode.LittleEndian
	switch h := string(head); {
	case strings.HasPrefix(h, "\x1f\x8b"), h == "PK\x03\x04", h == "\x28\xb5\x2f\xfd":
		return nil, errors.New("expected text, found a compressed file: unpack it first")
	case h == "\x89PNG", h == "%PDF", h == "\x7fELF", strings.HasPrefix(h, "\xff\xd8\xff"):
		return nil, errors.New("expected text, found a binary file: save the report as text")
	case strings.HasPrefix(h, "\xfe\xff"), len(h) == 4 && h[0] == 0 && h[2] == 0 && h[1] != 0:
		order = unicode.BigEndian
	case strings.HasPrefix(h, "\xff\xfe"), len(h) == 4 && h[1] == 0 && h[3] == 0 && h[0] != 0:
	default:
		return buffered, nil
	}
	return transform.NewReader(buffered, unicode.UTF16(order, unicode.UseBOM).NewDecoder()), nil
}

// splitLines returns a function that splits at LF, CRLF or CR and cuts lines off at maxLineBytes.
func splitLines() bufio.SplitFunc {
	skipping := false
	return func(data []byte, atEOF bool) (int, []byte, error) {
		end := bytes.IndexByte(data, '\n')
		if end < 0 {
			end = len(data)
		}
		next := end + 1
		if cr := bytes.IndexByte(data[:end], '\r'); cr >= 0 {
			if len(bytes.TrimLeft(data[cr:end], "\r")) > 0 {
				next = cr + 1
			}
			end = cr
		}
		complete := next <= len(data) || atEOF
		if len(data) == 0 || !complete && len(data) < maxLineBytes {
			return 0, nil, nil
		}
		line := data[:min(end, maxLineBytes)]
		if skipping {
			line = nil
		}
		skipping = !complete
		return min(next, len(data)), line, nil
	}
}

var (
	// escapeCode also matches the forms that a colour code takes when a terminal's text is copied.
	escapeCode = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]|\x1b\][^\x07\x1b]*(\x07|\x1b\\)|(\^\[|\\x1b|\\u001b|\\033|\\e|\x{241b}|\x{fffd})\[[0-9;]*[mK]`)
	typography = strings.NewReplacer("\ufeff", "", "\u200b", "", "\u00a0", " ", "\u201c", `"`, "\u201d", `"`, "\u2018", "'", "\u2019", "'", "\u2026", "...")
)

// clean removes colour codes and control characters, and undoes the substitutions of word processors.
func clean(s string) string {
	ascii := true
	for i := 0; i < len(s) && ascii; i++ {
		ascii = s[i] >= ' ' && s[i] < utf8.RuneSelf-1 || s[i] == '\t'
	}
	if ascii && !strings.Contains(s, "[0m") {
		return s
	}
	s = escapeCode.ReplaceAllString(strings.ToValidUTF8(s, "\ufffd"), "")
	return strings.Map(func(r rune) rune {
		if r < ' ' && r != '\t' && r != '\n' || r >= 0x7f && r < 0xa0 {
			return -1
		}
		return r
	}, typography.Replace(s))
}
