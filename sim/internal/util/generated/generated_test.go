package generated

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAuthorOf(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.yaml")
	for name, test := range map[string]struct {
		change func(string) string
		want   Author
	}{
		"unchanged":          {func(s string) string { return s }, Generated},
		"CRLF and BOM":       {func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") }, Generated},
		"edited":             {func(s string) string { return s + "b: 2\n" }, Edited},
		"a license above":    {func(s string) string { return "# Copyright\n" + s }, Edited},
		"without the header": {func(string) string { return "a: 1\n" }, HandWritten},
	} {
		t.Run(name, func(t *testing.T) {
			text := test.change(header(path, []byte("a: 1\n")) + "\na: 1\n")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := AuthorOf(path); got != test.want || err != nil {
				t.Errorf("got %v, %v; want %v", got, err, test.want)
			}
			written, err := Write(path, []byte("a: 3\n"))
			if after, _ := os.ReadFile(path); err != nil || written != (test.want == Generated) || written == (string(after) == text) {
				t.Errorf("written is %v, error %v, and the file has\n%s", written, err, after)
			}
		})
	}
}
