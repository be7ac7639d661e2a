package files

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/perfetto"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// A format is one kind of report.
type format struct {
	name   string
	record bool // the format needs the runs' timelines, not only their results
	stream bool // the format can be written to an output stream instead of a file
	write  func(w io.Writer, runs []page.Run, o page.Options) error
}

var formats = []format{
	{"html", true, false, page.Write},
	{"junit", false, false, fromResults(report.JUnit)},
	{"trace", true, false, func(w io.Writer, runs []page.Run, _ page.Options) error { return perfetto.Write(w, runs) }},
	{"markdown", false, false, fromResults(report.Markdown)},
	{"json", false, false, fromResults(report.JSON)},
	{"github", false, true, fromResults(writeAnnotations)},
}

func fromResults(write func(io.Writer, []report.Result) error) func(io.Writer, []page.Run, page.Options) error {
	return func(w io.Writer, runs []page.Run, _ page.Options) error {
		return write(w, page.Results(runs))
	}
}

// Names returns the names of all report formats.
func Names() []string {
	var all []string
	for _, f := range formats {
		all = append(all, f.name)
	}
	return all
}

// A Set lists the reports that one command writes.
type Set []target

type target struct {
	format
	path string // the file to write; empty if the report goes to the output stream
}

// Parse reads lists such as "html=out/report.html,junit=out/junit.xml,github". Each text may name
// several reports, so a path cannot contain a comma.
func Parse(texts []string) (Set, error) {
	var s Set
	for _, text := range texts {
		for part := range strings.SplitSeq(text, ",") {
			t, err := parse(strings.TrimSpace(part))
			if err != nil {
				return nil, err
			}
			if t.path != "" && slices.ContainsFunc(s, func(o target) bool { return sameFile(o.path, t.path) }) {
				return nil, fmt.Errorf("%s: two reports cannot be one file: give each its own path", part)
			}
			s = append(s, t)
		}
	}
	return s, nil
}

// sameFile reports whether two paths refer to the same file.
func sameFile(a, b string) bool { return a != "" && canonical(a) == canonical(b) }

// canonical returns the absolute path, with symbolic links resolved as far as the path exists.
func canonical(path string) string {
	path, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if folder, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
		return filepath.Join(folder, filepath.Base(path))
	}
	return path
}

func parse(part string) (target, error) {
	name, path, given := strings.Cut(part, "=")
	for _, f := range formats {
		switch {
		case f.name != name:
			continue
		case path == "" && (given || !f.stream):
			return target{}, fmt.Errorf("%s: expected the path of a file: %s=FILE", name, name)
		}
		return target{f, path}, nil
	}
	return target{}, nearest.Unknown("unknown report", name, Names())
}

// NeedsRecords reports whether any report shows the timelines of the runs.
func (s Set) NeedsRecords() bool {
	return slices.ContainsFunc(s, func(t target) bool { return t.record })
}

// Check verifies that all files can be written, so that a command can fail before it runs anything.
// It creates missing directories.
func (s Set) Check() error {
	for _, t := range s {
		if t.path == "" {
			continue
		}
		if err := wholefile.Check(t.path); err != nil {
			return fmt.Errorf("%s: %w", t.name, err)
		}
	}
	return nil
}

// Write writes all reports; those without a path go to stream. It returns the paths of the files
// that it wrote, even if it also returns an error.
func (s Set) Write(stream io.Writer, runs []page.Run, o page.Options) ([]string, error) {
	var written []string
	var errs []error
	for _, t := range s {
		if err := t.publish(stream, runs, o); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", t.name, err))
			t.removeEarlier()
		} else if t.path != "" {
			written = append(written, t.path)
		}
	}
	return written, errors.Join(errs...)
}

func (t target) publish(stream io.Writer, runs []page.Run, o page.Options) error {
	var b bytes.Buffer
	if err := t.write(&b, runs, o); err != nil {
		return err
	}
	if t.path == "" {
		_, err := mask.ForCommands(stream).Write(b.Bytes())
		return err
	}
	masked := mask.Text(b.String()) // whatever its name, the file is a report
	return wholefile.Replace(t.path, []byte(masked))
}

// removeEarlier removes the report of an earlier job, which may be green.
func (t target) removeEarlier() {
	if info, err := os.Stat(t.path); err == nil && info.Mode().IsRegular() {
		_ = os.Remove(canonical(t.path)) // the command fails anyway
	}
}
