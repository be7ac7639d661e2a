package discover

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// TestLayouts compares what Find chooses and proposes for each repository in testdata/layouts with its file "want".
// Every repository has the module example.com/gears. The lines CRD and DEPLOYMENT stand for a CRD of the kind
// Gear and for the operator's Deployment, with what follows on the line as further fields of its container.
func TestLayouts(t *testing.T) {
	paths, err := filepath.Glob("testdata/layouts/*.txtar")
	if err != nil || len(paths) == 0 {
		t.Fatalf("want layouts, got %v, %v", paths, err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			archive, err := txtar.ParseFile(path)
			if err != nil {
				t.Fatal(err)
			}
			files := map[string]string{"go.mod": "module example.com/gears\n"}
			for _, f := range archive.Files {
				files[f.Name] = expandLayout(string(f.Data))
			}
			want := files["want"]
			delete(files, "want")
			dir := testfiles.New(t, files)
			o, err := Find(dir, Options{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := gocmp.Diff(want, describe(o, files["output"])); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			for _, other := range o.OtherInstallations() {
				if chosen, err := Find(dir, Options{Installation: other.Source}); err != nil || !strings.HasPrefix(chosen.Source, other.Source) {
					t.Errorf("want the installation %s, got %+v, %v", other.Source, chosen, err)
				}
			}
		})
	}
}

func expandLayout(text string) string {
	var expanded strings.Builder
	for line := range strings.Lines(text) {
		if fields, is := strings.CutPrefix(line, "DEPLOYMENT"); is {
			line = strings.Replace(operatorDeployment, "image: operator", "image: operator, "+strings.TrimSpace(fields), 1)
		} else if line == "CRD\n" {
			line = crdYAML("Gear", "example.com")
		}
		expanded.WriteString(line)
	}
	return expanded.String()
}

// describe lists the choices and proposals. output is what the program prints as it exits.
func describe(o *Operator, output string) string {
	var text strings.Builder
	add := func(format string, args ...any) {
		text.WriteString(strings.TrimRight(fmt.Sprintf(format, args...), " ") + "\n")
	}
	add("program %s", o.Programs[0].Dir)
	add("installation %s %s", cmp.Or(o.Source, "none"), strings.Join(o.Pod.Args, " "))
	for _, other := range o.OtherInstallations() {
		add("  or %s, with %d more", other.Source, len(other.More))
	}
	for _, s := range o.Samples {
		add("sample %s %s from %s", s.GetKind(), s.GetName(), cmp.Or(s.From, "the schema"))
		for o.ProposeNames(&s, output, true); s.Next(); {
			add("  or %s from %s", s.GetName(), s.From)
		}
	}
	for _, f := range o.MissingFlags(strings.Split(output, "\n")) {
		add("flag %s", f.Name)
		for _, v := range o.FlagValues(f) {
			add("  %s %s", v.Arg, v.From)
		}
	}
	for _, m := range o.Modes() {
		add("mode %s: %s", m.Name, m.String())
	}
	return text.String()
}

func TestUnknownInstallation(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"main.go": mainFile, "deploy/operator.yaml": operatorDeployment})
	_, err := Find(dir, Options{Installation: "config/full"})
	if want := `found "config/full"; the repository has: deploy/operator.yaml`; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}

func TestAddedArgs(t *testing.T) {
	for _, test := range []struct{ installed, all, want string }{
		{"run -a=1", "run -a=1 -a=2 -b 1", "-a=2 -b 1"},
		{"run -a=1", "run -a=1", ""},
		{"run -a=2 -c", "run -a=1 -b 1 -c", "-b 1"}, // the installation has changed
	} {
		if got := strings.Join(commandline.AddedArgs(strings.Fields(test.installed), strings.Fields(test.all)), " "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
