package layout

import (
	"slices"
	"strings"
	"testing"
)

// suiteStages lists the packages below sim/internal/suite from the bottom up. An entry also stands for those of its subfolders
// that have no entry of their own.
var suiteStages = []string{
	"testbinary", "", "console", "datarace", "samples", "inventory", "resultcache", "startdate", "realclock", "testlog", "probes", "races", "races/racestest", // values and readers
	"execute", "explain", // one run
	"races/runquery", "races/symptom", "races/planning", "races/memory", "races/analysis", "races/kinds", // what the stages of a search share
	"racefile", "plainrun", // saved runs
	"launch", "host", "judge", "shardmerge", // a plain run, which needs no search
	"races/shrink", "races/classify", "races/cause", "races/search", "races/replay", "races/realrun", // the search
	"findings", "summary", // its results
	"gotest", "flake", // the commands
}

// stageOf returns the index in suiteStages of a directory of sim. It is -1 if the directory has no entry.
func stageOf(dir string) (index int, isOfSuite bool) {
	if dir == "internal/suite" {
		return slices.Index(suiteStages, ""), true
	}
	rest, isOfSuite := strings.CutPrefix(dir, "internal/suite/")
	index = -1
	for i, stage := range suiteStages {
		isInside := strings.HasPrefix(rest, stage+"/") && stage != "races" // each stage of the search needs an entry
		if rest == stage || isInside {
			index = i
		}
	}
	return index, isOfSuite
}

func TestStagesOfASuiteImportOnlyEarlierOnes(t *testing.T) {
	checked := 0
	for dir, imports := range listImports(t) {
		own, isOfSuite := stageOf(dir)
		if !isOfSuite {
			continue
		}
		checked++
		if own < 0 {
			t.Errorf("sim/%s: expected an entry in suiteStages, found none: add the package after those that it imports", dir)
			continue
		}
		for _, imported := range imports {
			to, _ := dirOf(imported)
			if stage, _ := stageOf(to); stage > own {
				t.Errorf("sim/%s imports sim/%s, which is a later stage: pass the value in, or move the shared code down", dir, to)
			}
		}
	}
	if checked < len(suiteStages) {
		t.Errorf("expected at least %d packages, found %d: has the folder moved?", len(suiteStages), checked)
	}
}
