package mutants

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

var allMutants = flag.Bool("all-mutants", false, "search for all mutants, not only the sample")

// A test of all mutants must find at least minFound of them, and at least minNamed findings must
// name the mutated function. In any test, at least percentNamed percent of the findings must name
// it.
const minFound, minNamed, percentNamed = 55, 48, 80

// sample names mutants of both controllers that a search finds within sampleBudget schedules.
var sample = []string{"lost-requeue", "updates-unseen", "first-pod-of-none", "swapped-nodes", "pass-never-rests", "only-at-the-edge"}

const sampleBudget = 25

// A planted is a mutant with the controller that it is planted in.
type planted struct {
	Subject
	Mutant
}

// selected returns the controllers with the mutants to search for.
func selected(t *testing.T) []Subject {
	subjects, n := Subjects(), 0
	if *allMutants {
		return subjects
	}
	for i := range subjects {
		s := &subjects[i]
		s.Budget = sampleBudget
		s.Mutants = slices.DeleteFunc(s.Mutants, func(m Mutant) bool { return !slices.Contains(sample, m.Name) })
		n += len(s.Mutants)
	}
	if n != len(sample) {
		t.Fatalf("expected a mutant for each of %v, found %d", sample, n)
	}
	return subjects
}

// Every mutant applies to the current source and lies inside a function.
func TestMutantsApply(t *testing.T) {
	for _, s := range Subjects() {
		if _, err := s.edited("../../../.."); err != nil {
			t.Fatal(err)
		}
		for _, m := range s.Mutants {
			if _, err := s.function("../../../..", &m); err != nil {
				t.Error(err)
			}
		}
	}
}

// A default search finds the mutants, and finds nothing when none is enabled. Each search stops
// at the first failing schedule.
func TestMutants(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: builds the command again, and searches once for each mutant")
	}
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	binary := build(t, root)
	var all []planted
	for _, s := range selected(t) {
		if f := searchFor(t, root, binary, s, Mutant{}); f != nil {
			t.Fatalf("without a mutant, schedule %d of %s fails: %s", f.First, s.Variant, f.Title())
		}
		for _, m := range s.Mutants {
			if m.Scenario != "" && searchFor(t, root, binary, s, Mutant{Scenario: m.Scenario, Budget: m.Budget}) != nil {
				t.Fatalf("without a mutant, %s fails", m.Scenario)
			}
			all = append(all, planted{s, m})
		}
	}
	findings := make([]*finding.Finding, len(all))
	slots := make(chan struct{}, 2)
	var searches sync.WaitGroup
	for i, m := range all {
		slots <- struct{}{}
		searches.Go(func() {
			defer func() { <-slots }()
			findings[i] = searchFor(t, root, binary, m.Subject, m.Mutant)
		})
	}
	searches.Wait()

	found, named := checkFindings(t, root, all, findings)
	wantFound, wantNamed := len(sample), (found*percentNamed+99)/100
	if *allMutants {
		wantFound, wantNamed = minFound, max(minNamed, wantNamed)
	}
	if named < wantNamed {
		t.Errorf("expected at least %d findings to name the mutated function, found %d", wantNamed, named)
	}
	if found < wantFound {
		t.Errorf("expected at least %d mutants to be found, found %d", wantFound, found)
	}
}

// checkFindings checks that the search found exactly the mutants that are not marked with Survives.
// It returns their number, and the number of findings that name the mutated function.
func checkFindings(t *testing.T, root string, all []planted, findings []*finding.Finding) (found, named int) {
	var firsts []int
	for i, m := range all {
		function, err := m.function(root, &m.Mutant)
		if err != nil {
			t.Fatal(err)
		}
		f := findings[i]
		if f == nil {
			t.Logf("not found  %-5s  %-26s %s", m.Variant, m.Name, m.Survives)
			if m.Survives == "" {
				t.Errorf("%s was not found", m.Name)
			}
			continue
		}
		firsts = append(firsts, f.First)
		if namesFunction(f, function) {
			named++
		}
		t.Logf("found      %-5s  %-26s by schedule %d: %s\n  %s: %s", m.Variant, m.Name, f.First, f.Title(), function, strings.Join(f.Code.Tell(), "\n    "))
		if m.Survives != "" {
			t.Errorf("%s was found, but is expected to survive because %s", m.Name, m.Survives)
		}
	}
	if found = len(firsts); found > 0 {
		slices.Sort(firsts)
		t.Logf("%d of %d mutants found, half of them by schedule %d; %d findings name the function", found, len(all), firsts[found/2], named)
	}
	return found, named
}

// build compiles a vmreplay that contains all mutants, disabled.
func build(t testing.TB, root string) string {
	t.Helper()
	dir := t.TempDir()
	overlay, err := Overlay(root, dir, Subjects())
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "vmreplay")
	cmd := exec.Command("go", "build", "-ldflags=-s -w", "-overlay", overlay, "-o", binary, "./sim/cmd/vmreplay")
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// searchFor searches the scenarios for a mutant in order. It returns the first finding, or nil.
func searchFor(t *testing.T, root, binary string, s Subject, m Mutant) *finding.Finding {
	for _, scenario := range s.scenarios(&m) {
		r, err := report(root, binary, m.Name, "explore", scenario,
			"--bound", "1m", // some mutants only retry late
			"--variant", s.Variant, "--first", "--jobs", "1", "--budget", strconv.Itoa(cmp.Or(m.Budget, s.Budget)), "--format", "json")
		if err != nil {
			t.Errorf("%s: %v", m.Name, err)
			return nil
		}
		for _, n := range r.NoVerdict {
			t.Errorf("%s: schedule %d is %s: %s", m.Name, n.Number, n.Status, n.Detail)
		}
		if len(r.Findings) > 0 {
			return &r.Findings[0]
		}
	}
	return nil
}

// report runs one search with a mutant enabled and returns its report.
func report(root, binary, mutant string, args ...string) (*finding.Report, error) {
	cmd := exec.CommandContext(context.Background(), binary, args...)
	cmd.Dir, cmd.Env = root, append(os.Environ(), Variable+"="+mutant)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	var exit *exec.ExitError
	if err := cmd.Run(); err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	var reports []*finding.Report
	if err := json.Unmarshal(out.Bytes(), &reports); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, errs.String())
	}
	return reports[0], nil
}

// namesFunction reports whether a finding names a function, in its source locations or in the stack
// of a panic or a leaked goroutine.
func namesFunction(f *finding.Finding, function string) bool {
	for _, place := range f.Code {
		for _, at := range place.At {
			if _, name, _ := strings.Cut(at, " "); strings.HasPrefix(name+".", function+".") {
				return true
			}
		}
	}
	return strings.Contains(f.Message, "."+function+"(") || strings.Contains(f.Message, "."+function+".func")
}
