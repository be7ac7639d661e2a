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
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var errTooLarge = fmt.Errorf("the input is larger than the limit of %d GiB: keep only the minutes around the failure", MaxInputBytes>>30)

var errEmpty = errors.New("expected a bug report or a log, found that the input is empty: save or download it again")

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
	// hasText reports that some input has more than white space.
	hasText bool
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.from.Read(p)
	m.read += int64(n)
	m.hasText = m.hasText || len(bytes.TrimSpace(p[:n])) > 0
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

// ReportFiles are the files of one report. The path "-" stands for Options.Stdin.
type ReportFiles struct {
	Paths []string
	Options
	// NeedsText makes it an error if all files are empty or blank.
	NeedsText bool
	// copies holds what Preview has read from pipes, by the index in Paths.
	copies map[int]*os.File
}

// Preview passes the text of each file to visit, which reads it to its end. The text is not redacted. Report can follow, even
// if a file is a pipe. The caller must call Close.
func (in *ReportFiles) Preview(visit func(name string, text io.Reader) error) error {
	in.copies = map[int]*os.File{}
	return in.each(visit)
}

// Close releases the copies of pipes.
func (in *ReportFiles) Close() {
	for _, f := range in.copies {
		f.Close()
	}
}

func (in *ReportFiles) each(visit func(name string, text io.Reader) error) error {
	total, err := totalSize(in.Paths)
	if err != nil {
		return err
	}
	m := &meter{total: total, progress: in.Progress}
	names := in.names()
	for i, name := range names {
		file, err := in.open(i)
		if err != nil {
			return err
		}
		var text io.Reader
		if m.from, err = in.copying(i, file); err == nil {
			text, err = decode(m)
		}
		if err == nil {
			err = visit(name, text)
		}
		if file.Close(); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	m.report()
	if in.NeedsText && !m.hasText {
		return fmt.Errorf("%s: %w", strings.Join(names, ", "), errEmpty)
	}
	return nil
}

// names returns the paths as messages show them.
func (in *ReportFiles) names() []string {
	names := slices.Clone(in.Paths)
	for i, name := range names {
		if name == "-" {
			names[i] = "stdin"
		}
	}
	return names
}

func (in *ReportFiles) open(i int) (io.ReadCloser, error) {
	switch {
	case in.copies[i] != nil:
		return io.NopCloser(io.NewSectionReader(in.copies[i], 0, MaxInputBytes)), nil
	case in.Paths[i] == "-" && in.Stdin == nil:
		return nil, errors.New("there is no standard input: name the file of the report")
	case in.Paths[i] == "-":
		return io.NopCloser(in.Stdin), nil
	}
	f, err := os.Open(in.Paths[i])
	if err != nil {
		return nil, fmt.Errorf("cannot read the report: %w", err)
	}
	return f, nil
}

// copying returns a reader that copies a pipe during Preview. The copy has no name, because it may hold secrets.
func (in *ReportFiles) copying(i int, from io.Reader) (io.Reader, error) {
	if size, err := totalSize(in.Paths[i : i+1]); err != nil || size > 0 || in.copies == nil || in.copies[i] != nil {
		return from, err
	}
	f, err := os.CreateTemp("", "report")
	if err != nil {
		return nil, err
	}
	in.copies[i] = f
	return io.TeeReader(from, f), os.Remove(f.Name())
}

func (c *collector) readFile(name string, text io.Reader) error {
	doc := markdown{block: block{collector: c}, plain: filepath.Ext(name) == ".log"}
	defer doc.block.end()
	return EachLine(text, func(n int, line string) { doc.add(ReportPosition{name, n}, Clean(line)) })
}

// EachLine calls visit with each line and its number. It cuts off a line after a megabyte.
func EachLine(text io.Reader, visit func(n int, line string)) error {
	lines := bufio.NewScanner(text)
	lines.Buffer(make([]byte, 64<<10), 2*maxLineBytes)
	lines.Split(splitLines())
	for n := 1; lines.Scan(); n++ {
		visit(n, lines.Text())
	}
	return lines.Err()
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
	// escapeStarts spares most lines the slow escapeCode.
	escapeStarts = []string{"\x1b", "^[[", `\x1b[`, `\u001b[`, `\033[`, `\e[`, "\u241b[", "\ufffd["}
	typography   = strings.NewReplacer("\ufeff", "", "\u200b", "", "\u00a0", " ", "\u201c", `"`, "\u201d", `"`, "\u2018", "'", "\u2019", "'", "\u2026", "...")
)

// Clean removes colour codes and control characters, and undoes the substitutions of word processors.
func Clean(s string) string {
	s = withoutColours(s)
	ascii := true
	for i := 0; i < len(s) && ascii; i++ {
		ascii = s[i] >= ' ' && s[i] < utf8.RuneSelf-1 || s[i] == '\t'
	}
	if ascii && !strings.Contains(s, "[0m") {
		return s
	}
	if s = strings.ToValidUTF8(s, "\ufffd"); slices.ContainsFunc(escapeStarts, func(start string) bool { return strings.Contains(s, start) }) {
		s = escapeCode.ReplaceAllString(s, "")
	}
	return strings.Map(func(r rune) rune {
		if r < ' ' && r != '\t' && r != '\n' || r >= 0x7f && r < 0xa0 {
			return -1
		}
		return r
	}, typography.Replace(s))
}

// withoutColours removes the usual colour codes much faster than escapeCode does.
func withoutColours(s string) string {
	var kept []byte
	for {
		before, code, _ := strings.Cut(s, "\x1b[")
		rest, isColour := strings.CutPrefix(strings.TrimLeft(code, "0123456789;"), "m")
		if !isColour {
			return string(kept) + s
		}
		kept, s = append(kept, before...), rest
	}
}
