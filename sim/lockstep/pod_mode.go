package lockstep

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// envMode holds the Mode of a child's main function, as JSON.
const envMode = "VMREPLAY_MODE"

// A Mode holds what a scenario adds to the pod of a main function.
type Mode struct {
	Args []string          // follow the pod's arguments
	Env  map[string]string // override the pod's variables
}

// Variable returns the NAME=value pair that makes Main, in a child process, run in the mode.
func (m *Mode) Variable() string {
	text, _ := json.Marshal(m) // cannot fail: m holds only strings
	return envMode + "=" + string(text)
}

// modeAmong returns the Mode.Variable among the arguments of a Start action, or "".
func modeAmong(args []string) string {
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
