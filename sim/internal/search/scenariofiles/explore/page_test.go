package explore

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// The page shows the function around a marked line, but nothing of a file that has changed or is gone.
func TestWiden(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.go")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const source = "package a\n\nfunc f() {\r\n\tg()\r\n\treturn\n}\n\nfunc g() {}\n"
	write(source)
	quoted := render.Quote(file, 4, "f")
	got := widen(quoted)
	if diff := cmp.Diff([]string{"func f() {", "\tg()", "\treturn", "}"}, got.Lines); diff != "" || got.First != 3 || got.Marked != 4 {
		t.Errorf("want lines 3 to 6 with line 4 marked, found %+v:\n%s", got, diff)
	}
	write("// moved\n" + source)
	if got := widen(quoted); got.Lines != nil {
		t.Errorf("want no lines of a changed file, found %q", got.Lines)
	}
	os.Remove(file)
	if got := widen(quoted); got.Lines != nil || got.Marked != 4 {
		t.Errorf("want only the position in a file that is gone, found %+v", got)
	}
}
