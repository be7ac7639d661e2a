package realtime

import (
	"errors"
	"io"
)

// ErrNoSandbox means that this machine cannot create a sandbox.
var ErrNoSandbox = errors.New("the operator needs a network and files of its own, for which this machine must offer Linux user namespaces")

// A SandboxSpec describes a program and its sandbox, which runs the program as a container would: with a root directory, a
// network and process IDs of its own. A sandbox needs Linux's user namespaces, and no privilege.
//
// The network has only a loopback interface, so the program reaches neither the host nor the Internet. The caller
// talks to it through sockets that are created inside: see SandboxProcess.Listen and SandboxProcess.Dial.
type SandboxSpec struct {
	// Root is the directory that becomes the program's /. The host's programs and libraries are added read-only.
	Root string
	// Program is the path of the binary on the host. Args include os.Args[0].
	Program    string
	Args, Env  []string
	WorkingDir string
	Hostname   string
	Output     io.Writer `json:"-"`
}
