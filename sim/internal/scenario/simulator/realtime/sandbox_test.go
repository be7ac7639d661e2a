package realtime

import (
	"errors"
	"net"
	"os"
	"strings"
	"testing"
)

// lowPort is the variable that makes the test binary listen inside a sandbox. The other tests of the sandbox are in
// package conformance, whose binary cannot start without its test data.
const lowPort = "SANDBOX_LOW_PORT"

func TestAProgramListensBelowPort1024(t *testing.T) {
	if address := os.Getenv(lowPort); address != "" {
		if _, err := net.Listen("tcp", address); err != nil {
			t.Fatal(err)
		}
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	box, err := CreateSandbox(&SandboxSpec{Root: t.TempDir(), Program: self, Args: []string{"test", "-test.run=^" + t.Name() + "$"}, Env: []string{lowPort + "=127.0.0.1:80"}, Hostname: "pod", Output: &out})
	if errors.Is(err, ErrNoSandbox) {
		t.Skip(err)
	} else if err == nil {
		err = errors.Join(box.Start(), box.Wait())
	}
	if err != nil {
		t.Errorf("want a listener on port 80, found %v: %s", err, &out)
	}
}
