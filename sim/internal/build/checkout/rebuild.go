package checkout

import (
	"debug/buildinfo"
	"errors"
	"io"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/build"
)

// heldUntilExit keeps the caches of Rebuild reachable, so that no process trims their binaries.
var heldUntilExit sync.Map

// Rebuild rebuilds the Go test in the current directory with the patched runtime; running is the
// path of its existing binary. If the runtime cannot be patched, Rebuild returns running and a
// warning. progress receives messages about downloads and slow builds.
func Rebuild(running string, progress io.Writer) (binary, warning string, err error) {
	t := &Tree{Dir: ".", Package: ".", Progress: progress}
	if info, err := buildinfo.ReadFile(running); err == nil {
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				t.Flags = append(t.Flags, "-tags="+s.Value)
			}
		}
	}
	builder, err := t.builder()
	if err != nil {
		return "", "", err
	}
	binary, err = builder.Retest(running)
	if unpatchable, isPatchError := errors.AsType[*build.PatchError](err); isPatchError {
		return running, unpatchable.StockGoWarning(), nil
	}
	heldUntilExit.Store(builder.Cache, nil)
	return binary, "", err
}

// builder returns a builder with the user's cache.
func (t *Tree) builder() (*build.Builder, error) {
	tool, err := t.goTool("")
	if err != nil {
		return nil, err
	}
	return build.New(tool, t.Progress)
}
