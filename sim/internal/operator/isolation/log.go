package isolation

import (
	"os"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A UsageLog collects what the controllers of a command use of the machine. Their processes record each use
// as a file in one folder: see useLog in agent/pod. The zero value is an empty log.
type UsageLog struct {
	mu  sync.Mutex
	dir string
}

// folder returns the log's folder, or "" if there is no log.
func (l *UsageLog) folder() string {
	if l == nil {
		return ""
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dir == "" {
		l.dir, _ = os.MkdirTemp("", "vmreplay-uses") // a process cannot start without a temporary folder either, and reports that
		dir := l.dir
		mask.FollowVariables(func() []string { return lookupsIn(dir) })
	}
	return l.dir
}

// lookupsIn returns the variables of the shell that bindings have read so far.
func lookupsIn(dir string) (names []string) {
	files, _ := os.ReadDir(dir) // without the folder, no binding has run
	for _, file := range files {
		if name, isLookup := strings.CutPrefix(file.Name(), "lookup "); isLookup {
			names = append(names, name)
		}
	}
	return names
}

// MachineUses are what controllers have used of the machine. The lists are sorted.
type MachineUses struct {
	// Read and Withheld are the listed variables of the shell that a controller has read, and the others that it asked for but did not get.
	Read, Withheld []string
	// Started and Refused are the names of the programs that a controller has started, or has tried to.
	Started, Refused []string
}

// Close returns what the log has collected, and empties it.
func (l *UsageLog) Close() (u MachineUses) {
	l.mu.Lock()
	defer l.mu.Unlock()
	files, _ := os.ReadDir(l.dir) // there is no folder if no controller has run
	for _, file := range files {
		switch kind, name, _ := strings.Cut(strings.ReplaceAll(file.Name(), "\x1f", "/"), " "); kind {
		case "variable":
			u.addVariable(name)
		case "program":
			u.Started = append(u.Started, name)
		case "refused":
			u.Refused = append(u.Refused, name)
		}
	}
	mask.FollowVariables(nil)
	_ = os.RemoveAll(l.dir) // a leftover temporary folder does not change the result
	l.dir = ""
	return u
}

func (u *MachineUses) addVariable(name string) {
	switch {
	case mask.IsListed(name):
		u.Read = append(u.Read, name)
	case os.Getenv(name) != "" && isWithheld(name):
		u.Withheld = append(u.Withheld, name)
	}
}

// Notes describes the uses that were as intended, one sentence each.
func (u *MachineUses) Notes() (notes []string) {
	add := func(before string, names []string, after string) {
		if len(names) > 0 {
			notes = append(notes, before+strings.Join(names, ", ")+after)
		}
	}
	add("the operator read ", u.Read, " from your shell; runs may differ in another shell")
	add("the operator did not get ", u.Withheld, " from your shell; to pass a variable, write {env: NAME, value: "+mask.FromShell+"} under answers in vmreplay.yaml, or that value under env")
	add("the operator started ", u.Started, " on this machine")
	return notes
}

// Warnings describes the uses that the user must know about, one sentence each.
func (u *MachineUses) Warnings() (warnings []string) {
	if len(u.Refused) > 0 {
		warnings = append(warnings, "the operator was not allowed to start "+strings.Join(u.Refused, ", ")+". A scenario forbids that with \""+
			ScenarioKey+": "+string(Refused)+"\": write \""+string(Isolated)+"\" there to allow it. "+
			"vmreplay reproduce forbids it, also in the findings that it saves, unless you trust the report and pass --"+ConsentFlag)
	}
	return warnings
}
