package isolation

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestAVariableThatABindingLooksUpIsMasked(t *testing.T) {
	t.Setenv("EARLY_HOOK", "dummy-hook-4711")
	t.Setenv("LATE_HOOK", "dummy-hook-0815")
	t.Cleanup(func() { mask.Begin(nil, "", nil) })
	var log UsageLog
	lookUp := func(name string) {
		if err := os.WriteFile(filepath.Join(log.folder(), "lookup "+name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	lookUp("EARLY_HOOK")
	if got, want := mask.Text("dummy-hook-4711 dummy-hook-0815"), "masked-EARLY_HOOK-variable dummy-hook-0815"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	lookUp("LATE_HOOK")
	uses := log.Close()
	if got := mask.Text("dummy-hook-0815"); got != "masked-LATE_HOOK-variable" || len(uses.Notes()) > 0 {
		t.Errorf("want a mask after the end of the log and no note, got %q and %q", got, uses.Notes())
	}
}
