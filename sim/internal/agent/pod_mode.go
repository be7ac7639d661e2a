package agent

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// envMode holds the Mode of a child's main function, as JSON.
const envMode = "VMREPLAY_MODE"

// fromShell is the value of a variable that the child gets from the environment of its parent.
const fromShell = "$(shell)"

// A Mode holds what a scenario adds to the pod of a main function.
type Mode struct {
	Args []string          // follow the pod's arguments
	Env  map[string]string // override the pod's variables
}

// Variable returns the NAME=value pair that makes Main, in a child process, run in the mode.
func (m *Mode) Variable() string {
	resolved := Mode{Args: m.Args, Env: maps.Clone(m.Env)}
	for name, value := range m.Env {
		if value == fromShell {
			resolved.Env[name] = os.Getenv(name)
		}
	}
	text, _ := json.Marshal(resolved) // cannot fail: it holds only strings
	return envMode + "=" + string(text)
}

// ModeAmong returns the Mode.Variable among the arguments of a Start action, or "".
func ModeAmong(args []string) string {
	for _, arg := range args {
		if strings.HasPrefix(arg, envMode+"=") {
			return arg
		}
	}
	return ""
}

// inMode returns the pod with the mode that text encodes, or p if text is empty.
func (p *Pod) inMode(text string) Pod {
	pod := *p
	if text == "" {
		return pod
	}
	var m Mode
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		panic(fmt.Sprintf("lockstep.Main: expected a mode in $%s: %v", envMode, err))
	}
	pod.Args, pod.Env = slices.Concat(p.Args, m.Args), map[string]string{}
	maps.Copy(pod.Env, p.Env)
	maps.Copy(pod.Env, m.Env)
	return pod
}
