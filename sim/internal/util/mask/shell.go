package mask

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
)

// FromShell is the value of an operator's variable that takes its value from the user's shell. Package agent knows it too.
const FromShell = "$(shell)"

// ShellVariables returns the variables of env that take their values from the shell, with those values. It learns each as a
// credential, whatever its name.
func ShellVariables(env map[string]string) (map[string]string, error) {
	mutex.Lock()
	defer mutex.Unlock()
	values := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if env[name] != FromShell {
			continue
		}
		value, isSet := os.LookupEnv(name)
		if !isSet {
			return nil, fmt.Errorf("%s: expected this variable in your shell, because its value for the operator is %s, found none: set it, or write another value", name, FromShell)
		}
		values[name] = value
		known.listed[name] = true
		known.learnVariable(name)
	}
	return values, nil
}

// shellMention matches FromShell, and the function of make that it resembles.
var shellMention = regexp.MustCompile(`\$\(shell[ )]`)

// CheckShellMentions fails if FromShell stands where the operator would get it as it is.
func CheckShellMentions(args []string, env map[string]string) error {
	texts := slices.Clone(args)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if env[name] != FromShell {
			texts = append(texts, name+"="+env[name])
		}
	}
	if i := slices.IndexFunc(texts, shellMention.MatchString); i >= 0 {
		return fmt.Errorf("expected %s only as the whole value of a variable, found %q: set the whole value in your shell, and write NAME: %[1]s under env", FromShell, texts[i])
	}
	return nil
}

func (r *registry) learnVariable(name string) {
	r.learn(secret{Value: os.Getenv(name), Origin: fromVariable, Name: name, IsCredential: true}, true)
}

// IsListed reports whether ShellVariables has returned a variable.
func IsListed(name string) bool {
	mutex.Lock()
	defer mutex.Unlock()
	return known.listed[name]
}

// ListedValues returns NAME=value for each variable that ShellVariables has returned, for a hash of the inputs of runs.
func ListedValues() (all []string) {
	mutex.Lock()
	defer mutex.Unlock()
	for _, name := range slices.Sorted(maps.Keys(known.listed)) {
		all = append(all, name+"="+os.Getenv(name))
	}
	return all
}
