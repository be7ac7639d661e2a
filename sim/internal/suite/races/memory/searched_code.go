package memory

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/util/buildid"
)

// A searchedCode is what runs when a version of vmreplay searches a suite.
type searchedCode struct {
	// program is "" if the binary cannot be read.
	program     string
	environment []string
}

func codeOf(s *suite.BuiltSuite, version string) searchedCode {
	binary, err := buildid.Hash(s.Binary)
	if err != nil {
		return searchedCode{}
	}
	return searchedCode{program: fmt.Sprintln(version, s.Fakes, binary), environment: s.Env}
}

// digest covers the program and the values of some variables. It returns "" for an unknown program.
func (c searchedCode) digest(variables []string) string {
	if c.program == "" {
		return ""
	}
	text := []byte(c.program)
	for _, name := range variables {
		for _, entry := range c.environment {
			if strings.HasPrefix(entry, name+"=") {
				text = fmt.Appendf(text, "%q\n", entry)
			}
		}
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// isOfMachine reports whether a variable only says where files are, or belongs to one command of vmreplay. A search on another
// machine must still continue this one.
func isOfMachine(name string) bool {
	return strings.HasPrefix(name, "VMREPLAY_") || slices.Contains([]string{"HOME", "KUBEBUILDER_ASSETS", "KUBECONFIG", "PATH", "PWD", "TMPDIR"}, name)
}
