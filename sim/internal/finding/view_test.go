package finding

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestSourceOfANestedModule(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"outside.go": "", "repo/.git/HEAD": "", "repo/pkg/sync.go": "", "repo/main.go": "", "repo/cmd/op/main.go": ""})
	t.Chdir(filepath.Join(dir, "repo"))
	r := &Report{Module: "cmd/op"}
	for file, want := range map[string]string{"main.go": "cmd/op/main.go", "pkg/sync.go": "pkg/sync.go", "outside.go": "cmd/op/outside.go"} {
		if got, _ := r.Line(&Finding{Marked: cause.Mark{File: file, Line: 1}}); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}
