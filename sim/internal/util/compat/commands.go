package compat

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// numCPU stands for the number of CPUs in the default value of --jobs.
const numCPU = "NumCPU"

// Commands lists a command and all below it with their flags, hidden ones included. The names
// are command lines, such as "vmreplay run", "vmreplay run --seed" and "vmreplay run -q".
func Commands(root *cobra.Command) Listing {
	l := Listing{}
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		l[c.CommandPath()] = "command"
		flagsOf(c).VisitAll(func(f *pflag.Flag) {
			value := f.DefValue
			if f.Name == "jobs" && value == strconv.Itoa(runtime.NumCPU()) {
				value = numCPU
			}
			l[c.CommandPath()+" --"+f.Name] = describeFlag(f, value)
			if f.Shorthand != "" {
				l[c.CommandPath()+" -"+f.Shorthand] = "short for --" + f.Name
			}
		})
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	walk(withBuiltins(root))
	return l
}

// CommandBreaks returns the items of a released listing that root no longer satisfies. It
// resolves names as cobra does, so an alias of a renamed command or flag counts.
func CommandBreaks(released Listing, root *cobra.Command) []Break {
	root = withBuiltins(root)
	current := Listing{}
	for name, description := range released {
		path, flag, isFlag := strings.Cut(name, " -")
		c, rest, _ := root.Find(strings.Fields(path)[1:])
		long, isLong := strings.CutPrefix(flag, "-")
		switch flags := flagsOf(c); {
		case len(rest) > 0:
		case !isFlag:
			current[name] = "command"
		case isLong && flags.Lookup(long) != nil:
			current[name] = describeFlag(flags.Lookup(long), flags.Lookup(long).DefValue)
		case !isLong && flags.ShorthandLookup(flag) != nil:
			short := flags.ShorthandLookup(flag)
			current[name] = "short for --" + short.Name
			if old := flags.Lookup(strings.TrimPrefix(description, "short for --")); old != nil && old.Value == short.Value {
				current[name] = description
			}
		}
	}
	return breaks(released, current, func(released, current string) bool {
		return current == strings.Replace(released, numCPU, strconv.Itoa(runtime.NumCPU()), 1)
	})
}

// withBuiltins adds the commands that cobra adds only when it executes root.
func withBuiltins(root *cobra.Command) *cobra.Command {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	return root
}

// flagsOf returns all flags that c accepts.
func flagsOf(c *cobra.Command) *pflag.FlagSet {
	c.InitDefaultHelpFlag() // also merges the persistent flags
	return c.Flags()
}

func describeFlag(f *pflag.Flag, value string) string {
	return fmt.Sprintf("%s, default %q", f.Value.Type(), value)
}
