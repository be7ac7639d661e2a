package operator

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// strange is how packages for flags complain of one that a program does not have.
var strange = regexp.MustCompile(`(?:unknown (?:long )?flag:? ['"]?|flag provided but not defined: )-+([\w.-]+)`)

// Forget leaves out the arguments for which the program ended, because it does not know them, and with
// them those that no code of the repository speaks of: the Deployment is that of another program. It
// says which.
func (o *Operator) Forget(run *engine.Trace) (forgotten []string) {
	unknown := unknownFlag(run)
	if !slices.ContainsFunc(o.Pod.Args, func(arg string) bool { return flagOf(arg) == unknown }) {
		return nil
	}
	spoken := o.spoken()
	var kept []string
	awaitsValue := false
	for _, arg := range o.Pod.Args {
		name := flagOf(arg)
		if name == "" && !awaitsValue || name != "" && name != unknown && spoken[name] {
			kept, awaitsValue = append(kept, arg), false
			continue
		}
		forgotten, awaitsValue = append(forgotten, arg), name != "" && !strings.Contains(arg, "=")
	}
	o.Pod.Args = kept
	return forgotten
}

// unknownFlag is the one for which the program ended last, or "-".
func unknownFlag(run *engine.Trace) string {
	unknown := "-"
	if run == nil {
		return unknown
	}
	for _, n := range run.Notes {
		if found := strange.FindStringSubmatch(n.Text); n.Process == ProgramName && found != nil {
			unknown = found[1]
		}
	}
	return unknown
}

// flagOf is the name of the flag that an argument sets, or "".
func flagOf(arg string) string {
	name, isFlag := strings.CutPrefix(arg, "-")
	if !isFlag {
		return ""
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "-"), "=")
	return name
}

// spoken are the flags of the program's pod whose names stand in the repository's code.
func (o *Operator) spoken() map[string]bool {
	all := map[string]bool{}
	_ = walkFiles(o.Dir, func(file string) error { // Find has read the same folders
		if filepath.Ext(file) != ".go" {
			return nil
		}
		text, _ := os.ReadFile(filepath.Join(o.Dir, file))
		for _, arg := range o.Pod.Args {
			if name := flagOf(arg); name != "" && bytes.Contains(text, []byte(`"`+name+`"`)) {
				all[name] = true
			}
		}
		return nil
	})
	return all
}
