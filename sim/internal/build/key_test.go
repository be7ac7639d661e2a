package build

import (
	"testing"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

func TestKeyCoversThePatches(t *testing.T) {
	b, _ := openIn(t, t.TempDir())
	edited := withLibraryPatches(b)["fast"]
	keys := []string{b.key()}
	edited.Edits[0] = notCompiling
	keys = append(keys, b.key())
	b.UseStockGo()
	keys = append(keys, b.key())
	withLibraryPatches(b)
	if keys[0] == keys[1] || keys[0] == keys[2] || keys[0] != b.key() {
		t.Errorf("expected a key that depends on the content of the patches, found %q and then %s", keys, b.key())
	}
}

func TestKeyCoversTheInstrumenter(t *testing.T) {
	for _, name := range []string{"operator_files.go", "instrument/instrument.go", "patch/edit.go", "gocmd/flags.go"} {
		if _, err := ownCode.ReadFile(name); err != nil {
			t.Error(err)
		}
	}
	if builderDigest() != codeDigest(ownCode, fakes.OwnCode, source.OwnCode, goparse.OwnCode) {
		t.Error("the digest is not that of the instrumenter's packages")
	}
	b, _ := openIn(t, t.TempDir())
	original := builderDigest
	defer func() { builderDigest = original }()
	keyWith := func(code, test string) string {
		builderDigest = func() string {
			return codeDigest(fstest.MapFS{"a.go": {Data: []byte(code)}, "a_test.go": {Data: []byte(test)}})
		}
		return b.key()
	}
	if key := keyWith("a", "a"); key == keyWith("b", "a") || key != keyWith("a", "b") {
		t.Error("the key must change with the code, and not with its tests")
	}
}
