package syntax

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// maxSize is the size limit for a file. Hand-written scenarios have a few kilobytes, so a larger
// file is probably not a scenario.
const maxSize = 1 << 20

// A Reader reads one YAML file of a scenario.
type Reader struct {
	*Scope
	Root *yaml.Node

	parent *yaml.Node // the mapping that is being read
	file   string     // the name shown in errors
	raw    []byte
}

// Open parses one file, and gives its keywords their current names. It returns nil after reporting an error.
//
// Positions use the file names of fsys, unless it implements Named.
func (s *Scope) Open(fsys fs.FS, name string) *Reader {
	r := &Reader{Scope: s, file: Display(fsys, name)}
	text, err := readLimited(fsys, name)
	if err != nil {
		s.Errorf(r.start(), "%v", err)
		return nil
	}
	r.raw = text
	if s.texts == nil {
		s.texts = map[string][]byte{}
	}
	s.texts[r.file] = text
	if !r.isText() || !r.parse() || !r.aliasesAreSmall() {
		return nil
	}
	conflicts := migrate.Keywords(r.Root)
	for _, c := range conflicts {
		r.Errorf(r.Pos(c.Second), "%s", c)
	}
	if len(conflicts) > 0 {
		return nil
	}
	mask.RestoreYAML(r.file, r.Root)
	return r
}

// Named is implemented by file systems that have their own file names for messages.
type Named interface{ Display(name string) string }

// Display returns the name of a file as shown in errors.
func Display(fsys fs.FS, name string) string {
	if named, ok := fsys.(Named); ok {
		return named.Display(name)
	}
	return name
}

func (r *Reader) start() Pos { return Pos{File: r.file, Line: 1, Column: 1} }

// readLimited calls Stat first, so that it rejects a huge file without reading it, and a pipe or
// device without opening it.
func readLimited(fsys fs.FS, name string) ([]byte, error) {
	info, err := fs.Stat(fsys, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errors.New("there is no such file")
	case err != nil:
		return nil, Cause(err)
	case info.IsDir():
		return nil, errors.New("expected a file, found a folder")
	case !info.Mode().IsRegular():
		return nil, errors.New("expected a regular file, found a " + info.Mode().Type().String())
	case info.Size() > maxSize:
		return nil, fmt.Errorf("the file has %d bytes: at most %d (1 MiB) are read", info.Size(), maxSize)
	}
	f, err := fsys.Open(name)
	if err != nil {
		return nil, Cause(err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return nil, Cause(err)
	}
	if len(text) > maxSize {
		return nil, fmt.Errorf("the file has more than %d bytes (1 MiB)", maxSize)
	}
	return text, nil
}

// Cause strips the path from a file system error, since the position already names the file.
func Cause(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err
	}
	return fmt.Errorf("the file cannot be read: %w", err)
}

func (r *Reader) isText() bool {
	if utf8.Valid(r.raw) {
		return true
	}
	bad := bytes.IndexRune(r.raw, utf8.RuneError)
	c := &cursor{text: r.raw, line: 1, column: 1}
	for len(r.raw)-len(c.text) < bad {
		c.next()
	}
	r.Errorf(Pos{File: r.file, Line: c.line, Column: c.column}, "the file is not valid UTF-8")
	return false
}

func (r *Reader) parse() bool {
	decoder := yaml.NewDecoder(bytes.NewReader(r.raw))
	var first yaml.Node
	err := decode(decoder, &first)
	switch {
	case errors.Is(err, io.EOF):
		r.Errorf(r.start(), "the file is empty")
		return false
	case err != nil:
		r.yamlError(err)
		return false
	}
	r.Root = first.Content[0]
	for {
		var next yaml.Node
		switch err := decode(decoder, &next); {
		case errors.Is(err, io.EOF):
			return true
		case err != nil:
			r.yamlError(err)
			return false
		case !isNull(next.Content[0]) || next.Content[0].Value != "": // a trailing "---" starts an empty document
			r.Errorf(r.Pos(&next), "a second document starts here: expected one document in a file")
			return false
		}
	}
}

// decode converts a parser panic to an error. The parser panics on some malformed comments, and a
// bad file must not crash the program.
func decode(decoder *yaml.Decoder, into *yaml.Node) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("yaml: %v", r)
		}
	}()
	return decoder.Decode(into)
}

var yamlLine = regexp.MustCompile(`^line (\d+): `)

// yamlError reports a syntax error. The parser provides a line but no column.
func (r *Reader) yamlError(err error) {
	at, message := r.start(), strings.TrimPrefix(err.Error(), "yaml: ")
	if m := yamlLine.FindStringSubmatch(message); m != nil {
		at.Line, _ = strconv.Atoi(m[1])
		message = message[len(m[0]):]
	} else if line, column := manifest.Alias(r.raw, err); line > 0 {
		at.Line, at.Column = line, column
	}
	if line, column := manifest.TabIndent(r.raw, err); line > 0 {
		at.Line, at.Column, message = line, column, manifest.TabMessage
	}
	if place, mistake := r.pasteMistake(); mistake != "" {
		at, message = place, mistake
	}
	r.Errorf(at, "bad YAML: %s", message)
}

// IsA reports whether a file has the given apiVersion and kind, and records an error if not. The
// caller should then stop reading, because every field would be unknown.
func (r *Reader) IsA(version, kind string) bool {
	if r.Root.Kind != yaml.MappingNode {
		r.Errorf(r.Pos(r.Root), "expected a %s (a mapping with apiVersion and kind), found %s", kind, Describe(r.Root))
		return false
	}
	right := true
	for _, want := range []struct{ field, value string }{{"apiVersion", version}, {"kind", kind}} {
		n := r.Field(r.Root, want.field)
		switch {
		case n == nil:
			r.Errorf(r.Pos(r.Root), "expected a %s, found a file without the field %q: write %s: %s", kind, want.field, want.field, want.value)
		case n.Value != want.value:
			r.Errorf(r.Pos(n), "expected %s: %s, found %s", want.field, want.value, Describe(n))
		default:
			continue
		}
		right = false
	}
	return right
}

// Header returns the fields apiVersion and kind, whose values IsA checks.
func (r *Reader) Header(version, kind string) Fields {
	constant := func(name, value string) Field {
		return Field{
			Name: name, About: "always " + value,
			Schema: func() Schema { return Words([]string{value}) },
			Read:   func(*yaml.Node) {},
		}.Needed()
	}
	return Fields{constant("apiVersion", version), constant("kind", kind)}
}
