package commandline

import (
	"slices"
	"strings"
)

// FlagName returns the name, without dashes, of the flag that an argument sets, or "".
func FlagName(arg string) string {
	name, isFlag := strings.CutPrefix(arg, "-")
	if !isFlag {
		return ""
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "-"), "=")
	return name
}

// flagOverrides are flag values that replace the ones in the operator's manifests. Without them,
// runs take about twice as long.
var flagOverrides = map[string]string{
	// No client requests metrics, and generating their certificate costs a second per run.
	"--metrics-bind-address": "0",
	"--diagnostics-address":  "0",
	// A single replica does not need to renew a lease every two seconds. In a scenario with
	// leaderElection, lockstep turns these on again.
	"--leader-elect":           "false",
	"--enable-leader-election": "false",
	"--leader-election":        "false",
}

// OverrideFlags applies flagOverrides and keeps each such flag once. It drops an old value that is
// a separate argument, because Go's flag package would stop parsing there.
func OverrideFlags(args []string) (kept []string) {
	for i := 0; i < len(args); i++ {
		name, _, joined := strings.Cut(args[i], "=")
		value := flagOverrides["--"+FlagName(name)]
		if value == "" {
			kept = append(kept, args[i])
			continue
		}
		if !SetsFlag(kept, FlagName(name)) { // a kustomize patch may repeat a flag of its base
			kept = append(kept, name+"="+value)
		}
		if next := i + 1; !joined && next < len(args) && FlagName(args[next]) == "" && (value != "false" || args[next] == "true" || args[next] == "false") {
			i = next
		}
	}
	return kept
}

// ElectionFlag reports whether the arguments turn leader election on, and whether they have a flag for leader
// election at all. For example, --leader-elect=false is set but not on.
func ElectionFlag(args []string) (on, set bool) {
	for i, arg := range args {
		if flagOverrides["--"+FlagName(arg)] != "false" {
			continue
		}
		_, value, joined := strings.Cut(arg, "=")
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		on, set = value != "false", true
	}
	return on, set
}

// SetsFlag reports whether one of the arguments sets the named flag.
func SetsFlag(args []string, name string) bool {
	return slices.ContainsFunc(args, func(arg string) bool { return FlagName(arg) == name })
}

// WithUserArgs appends the user's arguments to those of the installation. If the user sets a flag
// in flagOverrides, the user's value replaces the override. Other flags may be repeatable, so both
// values stay.
func WithUserArgs(installed, user []string) []string {
	return append(slices.DeleteFunc(installed, func(arg string) bool {
		return flagOverrides["--"+FlagName(arg)] != "" && SetsFlag(user, FlagName(arg))
	}), user...)
}

// AddedArgs returns the arguments in all that were appended to the installed arguments. If the installation has
// changed since then, it returns the flags that the installation does not set, with their values.
func AddedArgs(installed, all []string) (added []string) {
	if len(all) >= len(installed) && slices.Equal(all[:len(installed)], installed) {
		return all[len(installed):]
	}
	isAdded := false
	for _, arg := range all {
		if name := FlagName(arg); name != "" {
			isAdded = !SetsFlag(installed, name)
		}
		if isAdded {
			added = append(added, arg)
		}
	}
	return added
}
