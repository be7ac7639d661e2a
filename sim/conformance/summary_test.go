//go:build conformance

package conformance

import (
	"fmt"
	"os"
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

func TestMain(m *testing.M) {
	ctrllog.SetLogger(logr.Discard()) // envtest's client warns if no logger is set
	code := m.Run()
	finalSummary.print()
	os.Exit(code)
}
