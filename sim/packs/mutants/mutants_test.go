package mutants

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/vmreplay/vmreplay/sim/search"
)

// How many mutants must be found, and how many of them with the name of the function that each
// is in, among the few places that a reader is told of: four of five findings, however many there are.
const enough, enoughNamed, percentNamed = 55, 48, 80

// A search of the default kind finds the mutants; each search ends at the first
// schedule that fails.
func TestMutants(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	binary := build(t, root, nil, "build", "./sim/cmd/vmreplay")
	type planted struct {
		Subject
		Mutant
	}
	var all []planted
	for _, s := range Subjects() {
		if f := searchFor(t, root, binary, s, Mutant{}); f != nil {
			t.Fatalf("without a mutant, schedule %d of %s fails: %s", f.First, s.Variant, f.Title())
		}
		for _, m := range s.Mutants {
			if m.Story != "" && searchFor(t, root, binary, s, Mutant{Story: m.Story, Budget: m.Budget}) != nil {
				t.Fatalf("without a mutant, %s fails", m.Story)
			}
			all = append(all, planted{s, m})
		}
	}
	found := make([]*search.Finding, len(all))
	var next sync.Mutex
	at := 0
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(func() {
			for {
				next.Lock()
				i := at
				at++
				next.Unlock()
				if i >= len(all) {
					return
				}
				found[i] = searchFor(t, root, binary, all[i].Subject, all[i].Mutant)
			}
		})
	}
	workers.Wait()
	n, named := 0, 0
	var firsts []int
	for i, m := range all {
		function, err := m.function(root, &m.Mutant)
		if err != nil {
			t.Fatal(err)
		}
		switch f := found[i]; {
		case f != nil:
			n++
			firsts = append(firsts, f.First)
			if names(f, function) {
				named++
			}
			t.Logf("found      %-5s  %-26s by schedule %d: %s\n  %s: %s", m.Variant, m.Name, f.First, f.Title(), function, strings.Join(f.Code.Tell(), "\n    "))
			if m.Survives != "" {
				t.Errorf("%s is found, although %s", m.Name, m.Survives)
			}
		default:
			t.Logf("not found  %-5s  %-26s %s", m.Variant, m.Name, m.Survives)
			if m.Survives == "" {
				t.Errorf("%s is not found", m.Name)
			}
		}
	}
	slices.Sort(firsts)
	t.Logf("%d of %d mutants found, half of them by schedule %d; %d findings name the function", n, len(all), firsts[n/2], named)
	if least := max(enoughNamed, (n*percentNamed+99)/100); named < least {
		t.Errorf("expected at least %d findings to name the function, found %d", least, named)
	}
	if n < enough {
		t.Errorf("expected at least %d mutants to be found, found %d", enough, n)
	}
}

// build makes a program with all mutants in it, each asleep, and with other files that it is to have.
func build(t testing.TB, root string, files map[string]string, command ...string) string {
	t.Helper()
	dir := t.TempDir()
	overlay, err := Overlay(root, dir, Subjects(), files)
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "vmreplay")
	last := len(command) - 1
	cmd := exec.Command("go", append(command[:last:last], "-ldflags=-s -w", "-overlay", overlay, "-o", binary, command[last])...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// searchFor looks for one mutant in one story after the other; it returns nil if
// nothing was found.
func searchFor(t *testing.T, root, binary string, s Subject, m Mutant) *search.Finding {
	for _, story := range s.stories(&m) {
		r, err := report(root, binary, m.Name, "explore", story,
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

// report is the report of one search by the binary, with a mutant awake.
func report(root, binary, mutant string, args ...string) (*search.Report, error) {
	cmd := exec.CommandContext(context.Background(), binary, args...)
	cmd.Dir, cmd.Env = root, append(os.Environ(), Variable+"="+mutant)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	var exit *exec.ExitError
	if err := cmd.Run(); err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	var reports []*search.Report
	if err := json.Unmarshal(out.Bytes(), &reports); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, errs.String())
	}
	return reports[0], nil
}

// names says that a finding tells of a function: among its places, or in the stack of a panic or
// of a goroutine that stayed.
func names(f *search.Finding, function string) bool {
	for _, place := range f.Code {
		for _, at := range place.At {
			if _, name, _ := strings.Cut(at, " "); strings.HasPrefix(name+".", function+".") {
				return true
			}
		}
	}
	return strings.Contains(f.Message, "."+function+"(") || strings.Contains(f.Message, "."+function+".func")
}
