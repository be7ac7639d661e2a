//go:build conformance

package conformance

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
)

// A summary is the table printed at the end of the suite.
type summary struct {
	mu     sync.Mutex
	names  []string
	agreed map[string]int
	all    map[string]int
	lines  []string
}

var finalSummary = &summary{agreed: map[string]int{}, all: map[string]int{}}

// count adds one comparison of a category, and whether both sides agreed.
func (s *summary) count(category string, agreed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all[category] == 0 {
		s.names = append(s.names, category)
	}
	s.all[category]++
	if agreed {
		s.agreed[category]++
	}
}

// add adds a line.
func (s *summary) add(name, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = append(s.lines, fmt.Sprintf("%-22s %s", name, value))
}

func (s *summary) print() {
	s.mu.Lock()
	defer s.mu.Unlock()
	var b strings.Builder
	for _, name := range s.names {
		fmt.Fprintf(&b, "%-22s %d agreed of %d\n", name, s.agreed[name], s.all[name])
	}
	for _, line := range s.lines {
		fmt.Fprintln(&b, line)
	}
	fmt.Print("\n", b.String())
	// Test output is shown only on failure, so the Makefile prints this file.
	if file := os.Getenv("CONFORMANCE_SUMMARY"); file != "" {
		if err := os.WriteFile(file, []byte(b.String()), 0o644); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
}

// waitingTests is the number of parallel tests that mostly wait for real servers. They run together even on two cores.
// Tests that compare the timing of a real run, or keep a core busy, are not parallel.
const waitingTests = 4

func TestMain(m *testing.M) {
	// The command line is parsed later, so it takes precedence. Ginkgo refuses the flag in the process of an exported spec.
	if os.Getenv(suiteKubeconfig) == "" {
		if err := flag.Set("test.parallel", fmt.Sprint(max(waitingTests, runtime.GOMAXPROCS(0)))); err != nil {
			panic(err)
		}
	}
	ctrllog.SetLogger(logr.Discard()) // envtest's client warns if no logger is set
	code := m.Run()
	finalSummary.print()
	os.Exit(code)
}
