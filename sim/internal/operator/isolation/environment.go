package isolation

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// podHome is the pod's home directory, which sim/lockstep creates among the private files of each process.
const podHome = "/home/vmreplay"

// A fate is what becomes of a variable of the user's shell.
type fate int

const (
	passed   fate = iota
	withheld      // it holds a credential, or leads to one
	managed       // vmreplay sets or removes it, so the output does not name it
)

var (
	// credentialName matches the names of credentials, and of the files, sockets and programs that give them out:
	// GITHUB_TOKEN, PGPASSWORD, AWS_ACCESS_KEY_ID, AWS_WEB_IDENTITY_TOKEN_FILE, SSH_AUTH_SOCK, GIT_ASKPASS.
	credentialName = regexp.MustCompile(`(?i)passw|passphrase|askpass|secret|token|credential|kubeconfig|netrc|(api|access|private)key|(^|_)(key|auth|pass|pwd|pat|jwt|dsn|creds|cookie)(_|$)`)
	// settingName matches the names that only configure a credential, such as WEBHOOK_SECRET_NAME.
	settingName = regexp.MustCompile(`(?i)_(name|namespace|ttl|timeout|interval|mode|type)$`)
)

// fateOf decides what the pod gets of a variable.
func fateOf(name, value string) fate {
	switch name {
	case "HOME", "PWD", "TMPDIR", "HOSTNAME", "GODEBUG", "GOGC", "GOMAXPROCS", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT":
		return managed
	}
	_, notBoolean := strconv.ParseBool(value)
	switch {
	case strings.HasPrefix(name, "VMREPLAY_") || isUserFolder(name):
		return managed
	case value == "" || notBoolean == nil:
		return passed
	case credentialName.MatchString(name) && !settingName.MatchString(name), bugreport.HasCredential(value):
		return withheld
	}
	return passed
}

// isUserFolder reports whether a variable names one of the user's XDG folders. Without the variable, programs
// use a folder in the home.
func isUserFolder(name string) bool {
	return strings.HasPrefix(name, "XDG_") && (strings.HasSuffix(name, "_HOME") || strings.HasSuffix(name, "_DIR"))
}
