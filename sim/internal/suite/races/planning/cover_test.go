package planning

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func aimsOf(keys ...TrialKey) (aims []Aim) {
	for _, key := range keys {
		aims = append(aims, Aim{key: key})
	}
	return aims
}

func TestWhichCandidatesCoverTheAims(t *testing.T) {
	for name, c := range map[string]struct {
		candidates []aimedTrial
		want       []TrialKey
	}{
		"the cheapest test gets an aim": {[]aimedTrial{{"costly", 9, aimsOf(1)}, {"cheap", 1, aimsOf(1)}}, []TrialKey{0, 1}},
		"a trial that is needed anyway strikes its other aims": {
			[]aimedTrial{{"cheap", 1, aimsOf(1)}, {"costly", 9, aimsOf(1, 2)}}, []TrialKey{0, 2},
		},
		"tests of one cost share the aims": {
			[]aimedTrial{{"a", 1, aimsOf(1)}, {"a", 1, aimsOf(2)}, {"b", 1, aimsOf(1)}, {"b", 1, aimsOf(2)}}, []TrialKey{1, 0, 0, 2},
		},
		"a trial without an aim is left out": {[]aimedTrial{{"a", 1, nil}}, []TrialKey{0}},
	} {
		racestest.ExpectEqual(t, name, cover(c.candidates), c.want)
	}
}

func TestEveryAimIsCoveredAndNoKeyRepeats(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		candidates := make([]aimedTrial, 30)
		for i := range candidates {
			candidates[i] = aimedTrial{Test: strconv.Itoa(random.IntN(5)), Cost: 1 + random.IntN(50)}
			for range random.IntN(4) {
				candidates[i].Aims = append(candidates[i].Aims, Aim{key: TrialKey(1 + random.IntN(25))})
			}
		}
		keys := cover(candidates)
		var covered []Aim
		for i, key := range keys {
			if !key.IsPlanned() {
				continue
			}
			covered = append(covered, candidates[i].Aims...)
			if slices.Index(keys, key) != i {
				t.Fatalf("the key %d repeats in %v", key, keys)
			}
		}
		for _, candidate := range candidates {
			if slices.ContainsFunc(candidate.Aims, func(aim Aim) bool { return !slices.Contains(covered, aim) }) {
				t.Fatalf("the keys %v leave out an aim of %v", keys, candidate)
			}
		}
	}
}

func TestAnAimSurvivesEditsOfOtherLines(t *testing.T) {
	aimIn := func(source string, line int) Aim {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "a.go"), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		searched := &SearchedSuite{Module: suite.Module{Dir: dir}}
		return searched.AimAt("late", []wire.StackLine{{File: "a.go", Line: line}})
	}
	first := aimIn("create()\ncreate()\n", 1)
	racestest.ExpectEqual(t, "a moved and indented line has the aim", aimIn("get()\r\n\tcreate()\r\n", 2) == first, true)
	racestest.ExpectEqual(t, "an equal line has the aim", aimIn("create()\ncreate()\n", 2) == first, false)
	racestest.ExpectEqual(t, "the edited line has the aim", aimIn("patch()\n", 1) == first, false)
}

func TestAnAimInALibraryIsTheSameOnEveryMachine(t *testing.T) {
	aimBelow := func(root string) Aim {
		return new(SearchedSuite).AimAt("stall", []wire.StackLine{{File: filepath.Join(root, "queue.go"), Line: 7, Function: "Get"}})
	}
	racestest.ExpectEqual(t, "equal aims", aimBelow("/a/mod") == aimBelow("/b/mod"), true)
}
