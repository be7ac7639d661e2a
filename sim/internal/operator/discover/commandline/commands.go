package commandline

import (
	"bytes"
	"path"
	"slices"
	"strings"
)

// initPrograms are init processes that start a container's program and wait for it.
var initPrograms = []string{"tini", "dumb-init", "catatonit"}

// WithoutInit removes a leading init process, such as "tini --", from a command.
func WithoutInit(command []string) []string {
	if i := slices.Index(command, "--"); i > 0 && slices.Contains(initPrograms, path.Base(command[0])) {
		return command[i+1:]
	}
	return command
}

// shells are the interpreters that a container's command may name before a script.
var shells = []string{"sh", "bash", "ash", "dash"}

// IsShellScript reports whether the first line of a text names a shell as its interpreter.
func IsShellScript(text []byte) bool {
	first, _, _ := bytes.Cut(text, []byte("\n"))
	interpreter, isScript := strings.CutPrefix(string(first), "#!")
	return isScript && slices.ContainsFunc(strings.Fields(interpreter), IsShell)
}

// Commands splits a line into its commands, and each command into words without quotes. A pipeline counts as
// one command, because in "kustomize build X | kubectl apply -f -" the path and the verb are on different sides.
func Commands(line string) (all [][]string) {
	line, _, _ = strings.Cut(" "+line, " #")
	for command := range strings.SplitSeq(strings.NewReplacer("&&", ";", `"`, "", "'", "").Replace(line), ";") {
		if args := strings.Fields(command); len(args) > 0 {
			all = append(all, args)
		}
	}
	return all
}

// IsShell reports whether a command names a shell.
func IsShell(command string) bool { return slices.Contains(shells, path.Base(command)) }
