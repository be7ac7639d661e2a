package checkout

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// A full disk is not reported as a tree that does not compile, or as a Go that cannot be patched.
func TestBuildOnAFullDisk(t *testing.T) {
	buildtest.WrapGo(t, `case $1 in test | build)
	for arg; do case $arg in -o=*) echo partial >"${arg#-o=}" ;; esac; done
	echo 'compile: writing output: write $WORK/b001/_pkg_.a: no space left on device' >&2
	exit 1
esac`)
	c := tiny(t)
	s := open(t, c)
	err := s.Build(s.Sets[:1])
	if _, blamesTree := errors.AsType[*BuildError](err); !diskcache.IsFull(err) || blamesTree || s.Warning != "" {
		t.Fatalf("got the error %#v and the warning %q, want a full disk", err, s.Warning)
	}
	if text := err.Error(); strings.Count(text, "the disk is full") != 1 || !strings.Contains(text, "vmreplay cache trim") {
		t.Errorf("got %q, want the cause and the remedy", text)
	}
	if left, _ := filepath.Glob(filepath.Join(c.Cache, "*", "*.new")); left != nil {
		t.Errorf("the build has left %v", left)
	}
}
