package build

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/goruntime"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// reportingModule has a test that prints which patches of lib.example have run, and which capabilities its binary lacks.
var reportingModule = map[string]string{
	"go.mod":         tinyMod + "require lib.example v1.0.0\nreplace lib.example => ./lib\n",
	"lib/go.mod":     "module lib.example\n",
	"lib/lib.go":     "package lib\n\nfunc Run() (ran []string) { return }\n",
	"lib/other/o.go": "package other\n",
	"self/own.go": `package self

import _ "unsafe"

//go:linkname MissingCapabilities ` + copies.Lockstep + `.missingCapabilities
var MissingCapabilities []string

func Missing() []string { return MissingCapabilities }
`,
	"p_test.go": `package p

import (
	"fmt"
	"testing"

	"lib.example"
	"tiny.example/self"
)

func TestMain(*testing.M) { fmt.Print(lib.Run(), self.Missing()) }
`,
}

// withLibraryPatches gives a builder the patches of Go, and one of each class for lib.example, which it returns by name.
func withLibraryPatches(b *Builder) map[string]*patch.Patch {
	b.patches = slices.Clone(goruntime.Patches)
	byName := map[string]*patch.Patch{}
	for _, p := range []*patch.Patch{
		{Name: "required", Necessity: patch.Required},
		{Name: "capable", Necessity: patch.AddsCapability, Capability: capability.CacheReads},
		{Name: "fast", Necessity: patch.SavesTime},
		{Name: "faster", Necessity: patch.SavesTime, Needs: "fast"},
	} {
		p.Module = "lib.example"
		p.Edits = []patch.SourceEdit{patch.Func("lib.go", "Run").Prepend(fmt.Sprintf("ran = append(ran, %q)", p.Name))}
		b.patches = append(b.patches, p)
		byName[p.Name] = p
	}
	return byName
}

var (
	notMatching  = patch.Func("lib.go", "Gone").Prepend("return")
	notCompiling = patch.Func("lib.go", "Run").Prepend("renamed++")
)

// buildAndRun returns the output of reportingModule's test.
func buildAndRun(t *testing.T, b *Builder) (string, error) {
	binary := filepath.Join(t.TempDir(), "test")
	err := b.compile(&target{packages: []string{"."}, files: b.newOverlay(), missing: missingInCopy(filepath.Join(b.Go.Dir, "self"))}, binary)
	if err != nil {
		return "", err
	}
	out, err := exec.Command(binary).CombinedOutput()
	return string(out), err
}

// All patches change one package, and only the broken one may be left out.
func TestOneBrokenPatchOfEachClass(t *testing.T) {
	dir := testfiles.New(t, reportingModule)
	for _, test := range []struct {
		patch string
		edit  patch.SourceEdit
		// output is empty if the build must fail. message is then its error, and otherwise its warning.
		output, message string
	}{
		{"required", notMatching, "", `required patch required does not match .*lib.go: expected func Gone`},
		{"required", notCompiling, "", `required patch required does not compile .*lib.go \(patched by vmreplay\):3:.* undefined: renamed`},
		{"capable", notMatching, "[required fast faster] [cache-reads]", `^warning: .* capable does not match .* left out, so reads .* expected func Gone, found none\n$`},
		{"capable", notCompiling, "[required fast faster] [cache-reads]", `^warning: .* capable does not compile .* left out, so reads .* undefined: renamed\n$`},
		{"fast", notMatching, "[required capable] []", `fast does not match .* runs are slower.*\n.* faster .* needs the patch fast\n$`},
		{"fast", notCompiling, "[required capable] []", `fast does not compile .* runs are slower.*\n.* faster .* needs the patch fast\n$`},
	} {
		b, warnings := openIn(t, dir)
		broken := withLibraryPatches(b)[test.patch]
		broken.Edits = append(broken.Edits, test.edit)
		output, err := buildAndRun(t, b)
		message := warnings.String()
		if patchErr, isPatchError := errors.AsType[*PatchError](err); isPatchError {
			message = patchErr.Error()
		}
		if output != test.output || !regexp.MustCompile(test.message).MatchString(message) {
			t.Errorf("expected %q and %s, found %q, the warnings %q and the error %v", test.output, test.message, output, warnings, err)
		}
	}
}

func TestAStandInAppliesOnlyWithoutItsPatch(t *testing.T) {
	dir := testfiles.New(t, reportingModule)
	harmless := patch.Func("lib.go", "Run").Prepend("_ = ran")
	for _, test := range []struct {
		ofFirst, ofStandIn patch.SourceEdit
		want               string
	}{
		{harmless, notCompiling, "[required capable fast faster] []"},
		{notMatching, harmless, "[required fast faster stand-in] [cache-reads]"},
		{notCompiling, harmless, "[required fast faster stand-in] [cache-reads]"},
		{notCompiling, notCompiling, "[required fast faster] [cache-reads queue-tracing]"},
	} {
		b, _ := openIn(t, dir)
		first := withLibraryPatches(b)["capable"]
		first.Edits = append(first.Edits, test.ofFirst)
		b.patches = append(b.patches, &patch.Patch{
			Name: "stand-in", Necessity: patch.AddsCapability, Capability: capability.QueueTracing, StandsInFor: first.Name, Module: first.Module,
			Edits: []patch.SourceEdit{patch.Func("lib.go", "Run").Prepend(`ran = append(ran, "stand-in")`), test.ofStandIn},
		})
		if output, err := buildAndRun(t, b); output != test.want {
			t.Errorf("expected %q, found %q and the error %v", test.want, output, err)
		}
	}
}

func TestARebuiltTestKnowsItsMissingCapabilities(t *testing.T) {
	own := path.Dir(copies.Lockstep)
	files := map[string]string{}
	for name, text := range reportingModule {
		files[name] = strings.ReplaceAll(text, "tiny.example", own)
	}
	b, _ := openIn(t, testfiles.New(t, files))
	withLibraryPatches(b)["capable"].Edits[0] = notMatching
	binary, err := b.Retest(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(binary).Output(); string(out) != "[required fast faster] [cache-reads]" {
		t.Errorf("expected that cache-reads is missing, found %q and the error %v", out, err)
	}
}

func TestTheUsersErrorIsNotBlamedOnAPatch(t *testing.T) {
	for name, clause := range map[string]string{"wrong.go": "package p", "lib/wrong.go": "package lib"} {
		dir := testfiles.New(t, reportingModule)
		testfiles.Write(t, filepath.Join(dir, name), clause+"\n\nvar _ = mistake\n")
		b, warnings := openIn(t, dir)
		withLibraryPatches(b)
		_, err := buildAndRun(t, b)
		if _, isUsers := errors.AsType[*CompileError](err); !isUsers || !strings.Contains(err.Error(), "undefined: mistake") || warnings.Len() > 0 {
			t.Errorf("%s: expected the compiler's error and no warning, found %v and %q", name, err, warnings)
		}
	}
}

func TestAPatchThatTheBinaryDoesNotUseMayMismatch(t *testing.T) {
	b, warnings := openIn(t, testfiles.New(t, reportingModule))
	patches := withLibraryPatches(b)
	patches["required"].Package = "other"
	patches["required"].Edits[0] = notMatching
	patches["capable"].Audience = patch.SuitesAndSharedPackage
	patches["capable"].Edits[0] = notMatching
	if output, err := buildAndRun(t, b); output != "[fast faster] []" || warnings.Len() > 0 {
		t.Errorf("expected no missing capability and no warning, found %q, %q and the error %v", output, warnings, err)
	}
}

// The second builder learns from the cache which patch is broken. An edit of the library makes the third find out again.
func TestASuiteCommandLacksTheBrokenPatch(t *testing.T) {
	dir := testfiles.New(t, reportingModule)
	first, _ := openIn(t, dir)
	for i, want := range []string{"[required fast faster]", "[required fast faster]", "[required capable fast faster]"} {
		if i == 2 {
			testfiles.Write(t, filepath.Join(dir, "lib/more.go"), "package lib\n\nvar renamed int\n")
		}
		b, warnings := openIn(t, dir)
		b.Cache = first.Cache
		broken := withLibraryPatches(b)["capable"]
		broken.Capability = capability.Specs // a suite without envtest has no use for cache-reads, and would get no warning
		broken.Edits = append(broken.Edits, notCompiling)
		trial := filepath.Join(t.TempDir(), "trial")
		cmd, done, err := b.SuiteCommand(SuiteTests{Packages: []string{"."}, Flags: []string{"-cover"}}, trial)
		if err != nil {
			t.Fatal(err)
		}
		out, err := cmd.CombinedOutput()
		done()
		if err != nil || !strings.HasPrefix(string(out), want) || (warnings.Len() > 0) != (i < 2) {
			t.Errorf("command %d: expected %s, found %q, the warnings %q and the error %v", i+1, want, out, warnings, err)
		}
		if _, err := os.Stat(trial); (err != nil) != (i == 1) {
			t.Errorf("command %d: expected a build beforehand for all but the second, found %v", i+1, err)
		}
	}
}

func TestAReplacementThatLacksANameIsNoticed(t *testing.T) {
	replacement := &patch.Patch{Module: "gopkg.in/fsnotify.v1", ReplacesPackage: true}
	for message, want := range map[string]bool{
		"a.go:1:2: undefined: fsnotify.WithOps":                                                   true,
		"a.go:1:2: w.Supports undefined (type *fsnotify.Watcher has no field or method Supports)": true,
		"fsnotify.go:1:2: undefined: other.Name":                                                  false,
	} {
		if got := missingName(replacement, message); (got != "") != want {
			t.Errorf("%s: got %q", message, got)
		}
	}
}
