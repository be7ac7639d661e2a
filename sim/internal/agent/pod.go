package agent

import (
	"cmp"
	"os"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// A Pod describes the container in which an operator's install manifests run a controller.
type Pod struct {
	// Command is os.Args[0], by which some programs choose what to do. It defaults to the process
	// name.
	Command   string
	Args      []string
	Env       map[string]string
	Namespace string // defaults to "default"
	// ServiceAccount is the program's identity for the API server. It defaults to "default".
	ServiceAccount string
	// Files maps container paths to the contents of mounted files. A path that ends with a slash is
	// an empty directory.
	Files map[string]string
	// Image maps container paths to the files and directories that the image copies from the
	// repository. Their paths are relative to the directory of the program's package.
	Image map[string]string
	// WorkingDir is the base of relative paths that lead to an entry of Files or Image. It defaults
	// to "/".
	WorkingDir string
	// Certificates lists the directories in which the program expects tls.crt, tls.key, ca.crt and ca.key.
	Certificates []string
	// CertificateFiles lists the paths at which the certificate (*.crt) or its key (*.key) is mounted alone, such as
	// /app/ca.crt. Unlike a directory, such a file hides no other file.
	CertificateFiles []string
	// Secrets maps the names of Secrets that the program writes itself to the directories where
	// they are mounted.
	Secrets map[string]string
	// Services maps Service addresses to the program's own ports, such as "hooks.widgets.svc:443"
	// to "9443".
	Services map[string]string
}

// NamespaceOrDefault returns the namespace in which the pod runs.
func (p *Pod) NamespaceOrDefault() string { return cmp.Or(p.Namespace, "default") }

// As returns the pod in a mode. If replica is not 0, it is the pod of that Role.Replica.
func (p *Pod) As(m Mode, replica int) Pod {
	pod := p.inMode(strings.TrimPrefix(m.Variable(), envMode+"="))
	if replica > 0 {
		return pod.asReplica(strconv.Itoa(replica))
	}
	return pod
}

// ForThisProcess returns the pod in the mode, and as the replica, that the parent has chosen for this process.
func (p *Pod) ForThisProcess() Pod { return p.forProcessWith(os.Getenv) }

func (p *Pod) forProcessWith(getenv func(name string) string) Pod {
	pod := p.inMode(getenv(envMode))
	return pod.asReplica(getenv(self.EnvReplica))
}
