package lockstep

import (
	"strconv"
	"strings"
)

// This file serves runners of ordinary programs, which contain no lockstep. It is not injected into a module.

// As returns the pod in a mode. If replica is not 0, it is the pod of that Role.Replica.
func (p *Pod) As(m Mode, replica int) Pod {
	pod := p.inMode(strings.TrimPrefix(m.Variable(), envMode+"="))
	if replica > 0 {
		return pod.asReplica(strconv.Itoa(replica))
	}
	return pod
}

// Print records what a program has printed, as log lines.
func (e *Env) Print(output []byte) { printer(e)(output) }
