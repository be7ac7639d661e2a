package agent

import (
	"slices"
	"strings"
)

// PodName is the name of a program's pod. Further replicas are pod-2, pod-3 and so on.
const PodName = "pod"

// envHostname is what the patched os.Hostname returns in a replica.
const envHostname = "VMREPLAY_HOSTNAME"

// electionFlags are the usual names of the flag that turns leader election on.
var electionFlags = []string{"leader-elect", "enable-leader-election", "leader-election"}

// asReplica returns the pod of the replica with the given number, or p if number is empty. The
// usual switches for leader election, which generated pods have off, are on. The pod has its own
// name, because programs use that as their identity in the Lease.
func (p *Pod) asReplica(number string) Pod {
	replica := *p
	if number == "" {
		return replica
	}
	name := PodName
	if number != "1" {
		name += "-" + number
	}
	replica.Args = slices.Clone(p.Args)
	for i, arg := range p.Args {
		switch flag, value, _ := strings.Cut(arg, "="); {
		case value == "false" && slices.Contains(electionFlags, strings.TrimLeft(flag, "-")):
			replica.Args[i] = flag + "=true"
		case value == PodName && namesPod(flag):
			replica.Args[i] = flag + "=" + name
		}
	}
	replica.Env = map[string]string{"HOSTNAME": name, envHostname: name}
	for variable, value := range p.Env {
		switch {
		case value == "false" && strings.Contains(variable, "LEADER_ELECT") && !strings.Contains(variable, "DISABLE"):
			value = "true"
		case value == PodName && namesPod(variable):
			value = name
		}
		replica.Env[variable] = value
	}
	replica.Files = map[string]string{}
	for path, text := range p.Files {
		replica.Files[path] = strings.ReplaceAll(text, "leaderElect: false", "leaderElect: true")
	}
	return replica
}

// namesPod reports whether a flag or variable with the value "pod" holds the pod's name, as opposed
// to the name of the kind.
func namesPod(key string) bool {
	key = strings.ToLower(key)
	return slices.ContainsFunc([]string{"name", "pod", "id", "identity"}, func(end string) bool { return strings.HasSuffix(key, end) })
}
