package bugreport

import (
	"io"
	"strings"
	"testing"
)

func TestAPipeCanBeReadAfterItsPreview(t *testing.T) {
	const log = "E0102 15:04:05.000000 1 db.go:42] Login failed"
	in := ReportFiles{Paths: []string{"-"}, Options: Options{Stdin: strings.NewReader(log)}}
	defer in.Close()
	var seen []byte
	if err := in.Preview(func(_ string, text io.Reader) (err error) {
		seen, err = io.ReadAll(text)
		return err
	}); err != nil || string(seen) != log {
		t.Fatalf("Preview: %q, %v", seen, err)
	}
	if r, err := in.Report(); err != nil || len(r.Lines) != 1 || r.Lines[0].Text != log {
		t.Errorf("Report: %+v, %v", r, err)
	}
}
