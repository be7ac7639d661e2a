package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// painter makes the operator start a program with the value of a field, and panic for the color red.
const painter = `package main

import (
	"log"
	"os"
	"os/exec"
)

func paint(color any) {
	if color == "red" {
		log.Printf("painting has ended with %v", exec.Command("echo", color.(string), os.Getenv("BRUSH"), os.Getenv("PAINT_TOKEN")).Run())
		panic("out of paint")
	}
}
`

const paintReport = "```\n2026/01/01 10:00:00 painting has ended with something\n```\n\n" +
	"```yaml\napiVersion: operator.example/v1\nkind: Widget\nmetadata: {name: reported}\nspec: {size: 1, color: red}\n```\n"

// Neither reproduce nor the replay of its finding starts a program, unless the user allows that.
func TestReproduceStartsNoProgram(t *testing.T) {
	r := newSmallRepository(t, "")
	r.write("cmd/paint.go", painter)
	r.replace("cmd/widgets.go", "	size, _ := w.Spec", "	paint(w.Spec[\"color\"])\n	size, _ := w.Spec")
	r.write("issue.md", paintReport)
	t.Setenv("BRUSH", "wide")
	t.Setenv("PAINT_TOKEN", "the user's")
	t.Chdir(r.dir)
	const refused, started = "not allowed to start echo", "the operator started echo"
	check := func(command, want, unwanted string) {
		t.Helper()
		code, out, log := call(t, strings.Fields(command)...)
		said := strings.Join(strings.Fields(log), " ")
		if code != exitFailed || strings.Contains(said, unwanted) {
			t.Fatalf("%s: want exit code 1 without %q, got %d\n%s%s", command, unwanted, code, out, log)
		}
		for _, text := range []string{want, "did not get BRUSH, PAINT_TOKEN from your shell"} {
			if !strings.Contains(said, text) {
				t.Errorf("%s: want %q in\n%s", command, text, log)
			}
		}
	}
	check("reproduce issue.md --budget 5 --keep kept", refused, started)
	found, err := os.ReadDir("kept/found")
	if err != nil || len(found) != 1 {
		t.Fatalf("want one finding, got %v, %v", found, err)
	}
	check("run "+filepath.Join("kept/found", found[0].Name()), refused, started)
	check("reproduce issue.md --budget 5 --allow-programs", started, refused)
}
