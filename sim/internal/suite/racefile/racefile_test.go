package racefile

import (
	"cmp"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

const id = "1234e567" // YAML would read it as a number

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(content), 0o666)); err != nil {
		t.Fatal(err)
	}
}

// enterCheckout makes a new module the working directory.
func enterCheckout(t *testing.T) string {
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, "go.mod", "module example.com/shop\n")
	write(t, "till/till.go", "package till\n\nfunc open() { ring() }\n")
	return dir
}

func sample(t *testing.T, name string) (*suite.BuiltSuite, *races.Race) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	dir, line := enterCheckout(t), wire.StackLine{File: "till/till.go", Line: 3, Function: "open"}
	s := &suite.BuiltSuite{Dir: dir + "/till", Module: suite.Module{Dir: dir}, Env: []string{"TOKEN=secret"}, BuildFlags: []string{"-tags=a,b"},
		Args: suite.Args{"-test.run=Till", "-crds=" + dir + "/config", "-root=" + dir, "-x", "1", "-y", "1"}}
	s.Start = time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	s.Fakes, _ = environment.ParseFakes([]string{"cluster"})
	faults := fault.Schedule{{Point: "controller: create Pod #2", Delay: 1234567 * time.Nanosecond}, {Point: "test: get Pod #1", Effect: fault.LateReply(time.Second)}}
	return s, &races.Race{
		ID: id, Class: races.TestRace, Test: wire.Test{Kind: wire.Spec, Name: name}, Cause: line, OtherSpecs: "12345678", Trigger: []string{"late", "late"}, Evidence: []string{"it heals"},
		Failure:  wire.FailedAssertion{Message: "Expected\n    1", Place: line, Stack: []wire.StackLine{line, line}},
		Sides:    []races.RaceSide{{Text: "gets", Test: name, Point: "test: get Pod #1"}, {Text: "got", Test: "TestTill", Point: "test: get Pod #2"}, {Text: "fails"}},
		Schedule: races.Schedule{Seed: 1<<64 - 1, Goroutines: 7, Entries: []races.FaultedTest{{Name: "TestTill"}, {Name: name, Faults: faults}}},
	}
}

func find(t *testing.T, arg string) *RaceFile {
	t.Helper()
	f, err := Find(arg)
	if f == nil {
		t.Fatalf("Find(%q) = nil, %v", arg, err)
	}
	return f
}

func TestAFindingSurvivesItsFile(t *testing.T) {
	for _, name := range []string{"rings", "", "null", "12", "  two\n\tlines\n", "a\n\tb", "\x1b[31m $(x) #: \"é\" \u202e"} {
		s, race := sample(t, name)
		content := Of(s, race).Text()
		for _, variant := range []string{content, "\ufeff" + strings.ReplaceAll(content, "\n", "\r\n")} {
			write(t, "copy.yaml", variant)
			f := find(t, "copy.yaml")
			if !reflect.DeepEqual(&f.Race, race) || f.Text() != content || f.Dir != s.Dir || !reflect.DeepEqual(f.Fakes, s.Fakes) || strings.Join(f.Args, " ") != "-crds=../config -root=.. -x 1 -y 1" {
				t.Errorf("read %+v from\n%s", f, content)
			}
		}
	}
}

func TestARaceReplaysAsItWasFound(t *testing.T) {
	s, race := sample(t, "rings")
	race.Kubernetes = kubeversion.Nearest(35)
	s.Kubernetes = kubeversion.VersionChoice{Version: kubeversion.Nearest(34), Source: kubeversion.FromFlag}
	current := Of(s, race).Text()
	released := strings.Replace(current, "kubernetes: \"1.35\"\nmapOrder: perLoop\nfastPaths: used\n", "", 1)
	for _, c := range []struct {
		content, version string
		isReleased       bool
	}{{current, "1.35", false}, {released, "1.37", true}} {
		write(t, "copy.yaml", c.content)
		write(t, "copy.yaml", find(t, "copy.yaml").Text()) // as --replay --save does
		got := find(t, "copy.yaml").Configure(s)
		if got.Kubernetes.Version.String() != c.version || !got.Kubernetes.HasSource() || got.MapOrderPerInstant != c.isReleased {
			t.Errorf("the replay has %+v for\n%s", got.Options, c.content)
		}
		if got.NoFastPaths != c.isReleased {
			t.Errorf("NoFastPaths is %t for\n%s", got.NoFastPaths, c.content)
		}
	}
}

func TestASavedRaceGuardsWithEitherExtension(t *testing.T) {
	s, race := sample(t, "rings")
	write(t, filepath.Join(s.Dir, Folder, id+".yml"), Of(s, race).Text())
	all, err := Saved(s.Dir)
	if len(all) != 1 || err != nil {
		t.Errorf("Saved = %v, %v", all, err)
	}
}

func TestAFileHasNothingOfTheMachine(t *testing.T) {
	s, race := sample(t, "rings")
	race.Failure.Message = "<*Error | 0xc000123456> (0xc000654321) " + s.Dir + "/a.go /opt/go/pkg/mod/k8s.io/b.go " + filepath.Join(os.TempDir(), "c") + strings.Repeat(" é", 1e5)
	content := Of(s, race).Text()
	if !strings.Contains(content, "<*Error> (0x…) till/a.go k8s.io/b.go $TMPDIR/c") || strings.Contains(content, "TOKEN") || strings.Contains(content, s.Module.Dir) || len(content) > 3000 {
		t.Error(content)
	}
}

func TestFindPrefersTestdataAndThisCheckout(t *testing.T) {
	s, race := sample(t, "rings")
	for _, arg := range []string{id, "go.mod", "till", "missing.yaml", ""} {
		if f, err := Find(arg); f != nil || err != nil {
			t.Errorf("Find(%q) = %v, %v", arg, f, err)
		}
	}
	if err := Remember(s, race); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if f := find(t, id); f.Dir != s.Dir || f.IsSaved() {
		t.Errorf("outside a module: %+v", f)
	}
	other := enterCheckout(t)
	path, err := find(t, id).Save()
	if want := filepath.Join(other, "till", Folder, id+".yaml"); path != want || find(t, id).Path != want {
		t.Fatalf("saved as %s, want %s: %v", path, want, err)
	}
	f := find(t, id)
	write(t, path, f.Text()+"accepted: later\n")
	f.Race.Schedule.Seed = 2
	f.Save()
	if f = find(t, id); f.Accepted != "later" || f.Race.Schedule.Seed != 2 || f.HasCauseMoved() {
		t.Errorf("after a second Save: %+v", f)
	}
	if write(t, "till/till.go", "package till\n\nfunc open() { wait() }\n"); !f.HasCauseMoved() {
		t.Error("the edit of the cause was not noticed")
	}
}

func TestDamagedFilesAreReportedAndKept(t *testing.T) {
	f := Of(sample(t, "rings"))
	path, content := filepath.Join("till", Folder, id+".yaml"), f.Text()
	for _, c := range [][3]string{
		{content, "", "empty"}, {"v1alpha1", "v2", "expected apiVersion"}, {"seed:", "sead:", "sead"}, {"goroutines: 7", "goroutines: -7", "whole number"},
		{id, "../../x", "hexadecimal"}, {"./till", "../till", "folder of the module"}, {"-tags=", "-toolexec=", "-tags=LIST"}, {"2026-05", "2026-15", "century"},
		{"class: test", "class: best", "best"}, {"kubelet", "cubelet", "name of a fake"}, {"delay: ", "delay: soon", "delay"}, {"till.go:3", "till.go", "FILE:LINE"},
		{"class:", "accepted: no\nclass:", "remove the line"}, {"class:", "accepted: 'False'\nclass:", "remove the line"},
		{content[strings.Index(content, "\ntests:")+1:], "tests: []", "at least the test"},
		{content[strings.Index(content, "\ntests:")+1:], "tests: [{test: rings}]", "cut off"}, {"controller: ", "controller: re", "point: expected"},
	} {
		write(t, path, strings.Replace(content, c[0], c[1], 1))
		_, unsaved := f.Save()
		_, unfound := Find(id)
		_, unlisted := Saved("till")
		for _, err := range []error{unsaved, unfound, unlisted} {
			if err == nil || !strings.Contains(err.Error(), c[2]) || !strings.HasPrefix(err.Error(), path+":") {
				t.Errorf("with %q: got %v, want the place and %q", c[1], err, c[2])
			}
		}
	}
}

func TestSavingAgainRemovesACredential(t *testing.T) {
	const arg = "-password=dummy-flag-0815"
	s, race := sample(t, "rings")
	s.Args = append(s.Args, arg)
	t.Cleanup(func() { mask.Begin(nil, "", nil) })
	for _, knows := range [][]string{nil, {arg}} { // the first is an earlier release
		mask.Begin(knows, "", nil)
		path, err := Of(s, race).Save()
		if text, _ := os.ReadFile(path); err != nil || strings.Contains(string(text), arg) != (knows == nil) {
			t.Errorf("knowing %q: got %v and\n%s", knows, err, text)
		}
	}
}
