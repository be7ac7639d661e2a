package races

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// raceIn returns the race at the last line of one spec, in a file whose specs all have the same two lines.
func raceIn(t *testing.T, layout, spec string, specs ...string) *Race {
	const assertion = "Expect(ready).To(BeTrue())"
	lines := []string{"package p"}
	blamed := wire.StackLine{File: "p_test.go"}
	for _, name := range specs {
		start, end, _ := strings.Cut(strings.ReplaceAll(layout, "NAME", name), "...")
		lines = slices.Concat(lines, []string{start, assertion, assertion, end})
		if name == spec {
			blamed.Line = len(lines) - 1
		}
	}
	s := &suite.BuiltSuite{Module: suite.Module{Dir: t.TempDir()}}
	testfiles.Write(t, filepath.Join(s.Module.Dir, blamed.File), strings.Join(lines, "\n"))
	r := &Race{Test: wire.Test{Name: spec}}
	r.ID, r.OtherIDs = Identify(s, r, BlamedCode{Lines: []wire.StackLine{blamed}})
	return r
}

func TestAStoredIDStaysWithItsSpec(t *testing.T) {
	for _, layout := range []string{
		`var _ = It("NAME", func() {...})`,
		`var _ = Describe("NAME", Ordered, func() { It("works", func() {...}) })`,
		`func TestNAME(t *testing.T) {...}`,
	} {
		files := [][]string{{"Old"}, {"New", "Old"}, {"Old", "New"}, {"New", "Other", "Old"}}
		for _, before := range files {
			stored := raceIn(t, layout, "Old", before...)
			for _, after := range files {
				same := raceIn(t, layout, "Old", after...)
				if !same.Identity().Matches(stored.ID, "Old") {
					t.Errorf("%s: the race of %v has lost its ID in %v", layout, before, after)
				}
				if len(before) > 1 && len(after) > 1 && same.ID != stored.ID {
					t.Errorf("%s: the ID of %v has moved in %v", layout, before, after)
				}
				if len(after) > 1 && raceIn(t, layout, "New", after...).Identity().Matches(stored.ID, "Old") {
					t.Errorf("%s: another spec of %v has inherited the ID of %v", layout, after, before)
				}
			}
		}
		if first := raceIn(t, layout, "Old", "Old", "New"); first.OtherIDs.Former != raceIn(t, layout, "Old", "Old").ID {
			t.Errorf("%s: want the count within the file as the former ID, got %+v", layout, first.OtherIDs)
		}
	}
}

func TestTheSuitesOfTwoPackagesShareNoID(t *testing.T) {
	module := suite.Module{Dir: t.TempDir()}
	blamed := BlamedCode{Lines: []wire.StackLine{{File: "controller/patch.go", Line: 1}}}
	foundIn := func(pkg string) *Race {
		r := &Race{}
		r.ID, r.OtherIDs = Identify(&suite.BuiltSuite{Module: module, Dir: filepath.Join(module.Dir, pkg)}, r, blamed)
		return r
	}
	own, health, root := foundIn("controller"), foundIn("controller/health"), foundIn(".")
	if own.ID == health.ID || own.ID == root.ID || health.ID == root.ID {
		t.Errorf("want three IDs, got %s, %s and %s", own.ID, health.ID, root.ID)
	}
	if own.OtherIDs.Superseded != nil || !health.Identity().Matches(own.ID, "any test") {
		t.Errorf("want the released ID in the line's own package, and a match in another, got %+v and %+v", own.OtherIDs, health.OtherIDs)
	}
}
