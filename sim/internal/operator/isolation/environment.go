package isolation

import (
	"slices"
	"strings"
)

// podHome is the pod's home directory, which the agent creates among the private files of each process.
const podHome = "/home/vmreplay"

// inherited lists the only variables of the shell that a pod gets. A name proves nothing about any other: ALERT_URL may be
// a secret address.
var inherited = []string{
	"PATH", "PWD", "TMPDIR", "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH",
	"GOCOVERDIR", "GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GORACE", "GOTRACEBACK",
	envPrograms, envUses, "VMREPLAY_PROFILE",
}

// isWithheld reports whether a pod lacks a variable of the shell, and vmreplay gives it no other value.
func isWithheld(name string) bool {
	switch name {
	case "HOME", "HOSTNAME", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT":
		return false
	}
	return !slices.Contains(inherited, name) && !strings.HasPrefix(name, "VMREPLAY_") && !isUserFolder(name)
}

// isUserFolder reports whether a variable names one of the user's XDG folders. Without the variable, programs
// use a folder in the home.
func isUserFolder(name string) bool {
	return strings.HasPrefix(name, "XDG_") && (strings.HasSuffix(name, "_HOME") || strings.HasSuffix(name, "_DIR"))
}
