package action

import (
	"cmp"
	"fmt"
	"strings"
)

// maxName bounds the part of a scenario's name that describes its history.
const maxName = 60

// Names holds the names of the scenarios so far.
type Names map[string]bool

// New returns a new name for a scenario that runs a script.
func (n Names) New(prefix string, script *Script) string {
	text := cmp.Or(slug(script.Name), "plain")
	stem := prefix + "-" + strings.TrimRight(text[:min(len(text), maxName)], "-")
	name := stem
	for i := 2; n[name]; i++ {
		name = fmt.Sprintf("%s-%d", stem, i)
	}
	n[name] = true
	return name
}
