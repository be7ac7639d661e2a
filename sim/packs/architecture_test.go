package packs_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/packs"
)

// knowing are the rooms that may know products: a room is the first folder below sim.
var knowing = []string{"packs", "cmd", "conformance", "scenario"}

// productWords finds what the packs call their things.
func productWords() *regexp.Regexp {
	var words []string
	for _, p := range packs.All() {
		words = append(words, p.Name)
		for _, r := range p.Kinds {
			words = append(words, r.Kind)
		}
		for _, d := range p.StandIns {
			words = append(words, d.Process)
		}
		for _, c := range p.Controllers {
			words = append(words, c.Type)
		}
	}
	for i := range words {
		words[i] = regexp.QuoteMeta(words[i])
	}
	return regexp.MustCompile(`(?i)\b(` + strings.Join(words, "|") + `)`)
}

// TestGeneralPackagesNameNoProduct: not in code, comments or tests.
func TestGeneralPackagesNameNoProduct(t *testing.T) {
	products := productWords()
	err := fs.WalkDir(os.DirFS(".."), ".", func(name string, d fs.DirEntry, err error) error {
		room := roomOf(path.Dir(name))
		if err != nil || slices.Contains(knowing, room) || path.Ext(name) != ".go" {
			return err
		}
		text, err := os.ReadFile("../" + name)
		for i, line := range strings.Split(string(text), "\n") {
			if found := products.FindString(line); found != "" {
				t.Errorf("sim/%s:%d names a product, %s: move it to the pack, or speak of everyday kinds", name, i+1, found)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// roomOf is the room of a package, given by its folder within sim.
func roomOf(folder string) string {
	room, rest, _ := strings.Cut(folder, "/")
	if room == "internal" { // each of its subdirectories counts on its own
		return room + "/" + roomOf(rest)
	}
	return room
}

// TestImportsPointOneWay: rooms have no cycle, products are known where they may be,
// and lockstep, which lives in other people's processes, needs the standard library
// only.
func TestImportsPointOneWay(t *testing.T) {
	const module = "github.com/vmreplay/vmreplay/sim"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "../...").Output()
	if err != nil {
		t.Fatal(err)
	}
	rooms := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		from := roomOf(strings.TrimPrefix(strings.TrimPrefix(fields[0], module), "/"))
		for _, imported := range fields[1:] {
			inside, ok := strings.CutPrefix(imported, module)
			to := roomOf(strings.TrimPrefix(inside, "/"))
			if from == "lockstep" && to != from && strings.Contains(imported, ".") {
				t.Errorf("%s imports %s: want the standard library only", fields[0], imported)
			}
			if !ok || to == from {
				continue
			}
			if to == "packs" && !slices.Contains(knowing, from) {
				t.Errorf("%s imports %s: want products known in %v only", fields[0], imported, knowing)
			}
			rooms[from] = append(rooms[from], to)
		}
	}
	for room := range rooms {
		if way := wayBack(rooms, []string{room}); way != nil {
			t.Errorf("imports go in a circle: sim/%s", strings.Join(way, " -> sim/"))
		}
	}
}

// wayBack is a way that leads to its first room again; nil if there is none.
func wayBack(rooms map[string][]string, way []string) []string {
	for _, next := range rooms[way[len(way)-1]] {
		if next == way[0] {
			return append(way, next)
		}
		if slices.Contains(way, next) {
			continue
		}
		if found := wayBack(rooms, append(slices.Clone(way), next)); found != nil {
			return found
		}
	}
	return nil
}
