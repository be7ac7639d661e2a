package layout

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// rooms lists the folders of sim/internal from the bottom up. docs/contributing/architecture.md says what each holds.
var rooms = []string{
	"util",
	"agent", "engine", "cluster", "scenario", // one run
	"operator", "packs", "finding", "build", // the user's code
	"search", "suite", "history", "diff", // many runs
}

// rankOf returns the index in rooms of the room that holds a directory of sim, or -1.
func rankOf(dir string) int {
	rest, isInternal := strings.CutPrefix(dir, "internal/")
	if !isInternal {
		return -1
	}
	room, _, _ := strings.Cut(rest, "/")
	return slices.Index(rooms, room)
}

func TestRoomsAreListedAndExplained(t *testing.T) {
	entries, err := os.ReadDir(simDir + "/internal")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.IsDir() && !slices.Contains(rooms, entry.Name()) {
			t.Errorf("sim/internal/%s: expected one of the rooms %v: move it into one", entry.Name(), rooms)
		}
	}
	for _, room := range rooms {
		if _, err := os.Stat(simDir + "/internal/" + room + "/doc.go"); err != nil {
			t.Errorf("expected a doc.go that explains the room: %v", err)
		}
	}
}

// The test follows indirect imports, so a detour through a public package does not hide one.
func TestRoomsImportOnlyLowerOnes(t *testing.T) {
	suite := slices.Index(rooms, "suite")
	history := slices.Index(rooms, "history")
	checked := 0
	for dir, p := range listPackages(t) {
		own := rankOf(dir)
		if dir == "." { // it runs the author's scenarios, which no guess and no generated history may influence
			own = suite
		}
		for _, imported := range p.Deps {
			to, inSim := dirOf(imported)
			if !inSim || own < 0 {
				continue
			}
			checked++
			if rankOf(to) > own || own == history && rankOf(to) == suite {
				t.Errorf("sim/%s depends on sim/%s, which is not in a lower room: pass the value in, or move the shared code down", dir, to)
			}
		}
	}
	if checked == 0 {
		t.Error("expected imports between the rooms, found none: has the module path changed?")
	}
}
