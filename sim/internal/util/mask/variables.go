package mask

import (
	"maps"
	"os"
	"slices"
	"strings"
)

// UsedVariables says what a run of a program has done with its environment.
type UsedVariables struct {
	// Program is the path of the executable, and Args are its arguments.
	Program string
	Args    []string
	// Given holds the values with which the program has started, by name.
	Given map[string]string
	// Read names the variables that the program has looked up. ListsAll reports that it has also taken all of them at once.
	Read     []string
	ListsAll bool
	// Set holds NAME=value for each variable that the program has set, for itself or for another program.
	Set []string
}

// isOfCommand reports whether a variable has flags or other settings of vmreplay's own command, which Begin has judged.
func isOfCommand(name string) bool { return strings.HasPrefix(name, "VMREPLAY_") || name == "GOFLAGS" }

// LearnVariables learns the values that a run has used, whatever their names.
//
// A given value that is compiled into the program is none of the shell's secrets. For example, a CI job has variables with the
// name and the owner of the repository, which are a part of each import path.
func LearnVariables(u UsedVariables) {
	mutex.Lock()
	defer mutex.Unlock()
	var given []secret
	for _, name := range u.namesOfGiven() {
		s := secret{Value: strings.TrimSpace(u.Given[name]), Origin: fromVariable, Name: name}
		if !known.seen[s] && !isOfCommand(name) {
			given = append(given, s)
		}
	}
	isCompiled := known.programs.have(u.Program, given)
	for _, s := range given {
		if !isCompiled[s.Value] {
			known.learn(s, true)
		}
	}
	for _, variable := range u.Set {
		name, value, _ := strings.Cut(variable, "=")
		isRestored := value == u.Given[name] // as at the end of a test that has called t.Setenv
		if !isRestored && !isOfCommand(name) {
			known.learn(secret{Value: strings.TrimSpace(value), Origin: fromCluster, Name: name, IsCredential: IsCredentialName(name)}, true)
		}
	}
}

// namesOfGiven returns the given variables that the program may have used, beginning with those that it has looked up. Of the
// others, it leaves out those that make or a script has turned into arguments, because a replay needs the arguments.
func (u *UsedVariables) namesOfGiven() []string {
	names := slices.Sorted(slices.Values(u.Read))
	if !u.ListsAll {
		return names
	}
	args := strings.Join(u.Args, " ")
	for _, name := range slices.Sorted(maps.Keys(u.Given)) {
		if !strings.Contains(args, u.Given[name]) {
			names = append(names, name)
		}
	}
	return names
}

// FollowVariables learns, before each text is masked, the variables of this process that lookups names. It is for children
// that inherit all variables. A later call takes the last names from lookups, and replaces it. lookups may be nil.
func FollowVariables(lookups func() []string) {
	mutex.Lock()
	defer mutex.Unlock()
	known.learnLookups()
	known.lookups = lookups
}

func (r *registry) learnLookups() {
	if r.lookups == nil {
		return
	}
	for _, name := range r.lookups() {
		if !isOfCommand(name) {
			r.learn(secret{Value: strings.TrimSpace(os.Getenv(name)), Origin: fromVariable, Name: name}, true)
		}
	}
}

// programTexts remembers which values are compiled into each program, because a search runs one program many times.
type programTexts map[string]map[string]bool

// have returns a map with the values of some secrets that are compiled into a program.
func (p *programTexts) have(program string, secrets []secret) map[string]bool {
	if *p == nil {
		*p = programTexts{}
	}
	isCompiled := (*p)[program]
	if isCompiled == nil {
		isCompiled = map[string]bool{}
		(*p)[program] = isCompiled
	}
	var unknown []string
	for _, s := range secrets {
		if _, isKnown := isCompiled[s.Value]; !isKnown && mayBeCompiled(s.Value) && !s.hidesNothing() {
			unknown = append(unknown, s.Value)
		}
	}
	if len(unknown) > 0 {
		maps.Copy(isCompiled, compiledAmong(program, unknown))
	}
	return isCompiled
}
