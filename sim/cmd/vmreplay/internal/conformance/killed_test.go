//go:build conformance

package conformance

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// toBeKilled is the variable that makes the test binary start its servers and wait for them.
const toBeKilled = "CONFORMANCE_TO_BE_KILLED"

// silentServer never becomes ready. It inherits a pipe as descriptor 3, and holds the pipe for as long as it lives.
const silentServer = `#!/bin/sh
[ "$1" != --help ] || exit 0
echo started >&3
exec sleep 120
`

// A test binary that is killed runs no cleanup, and neither does one that ends by Ctrl-C or by its timeout.
func TestServersEndWithAKilledTest(t *testing.T) {
	if os.Getenv(toBeKilled) != "" {
		start(t, withoutCRDs)
		return
	}
	assets := t.TempDir()
	for _, name := range []string{"etcd", "kube-apiserver"} {
		if err := os.WriteFile(filepath.Join(assets, name), []byte(silentServer), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	pipe, held, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	test := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), toBeKilled+"=true", "KUBEBUILDER_ASSETS="+assets, "TMPDIR="+assets, "CONFORMANCE_SUMMARY=")
	test.ExtraFiles = []*os.File{held}
	err = test.Start()
	if held.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := bufio.NewReader(pipe).ReadString('\n'); err != nil {
		t.Fatalf("expected a server to start, found that the test ended: %v", test.Wait())
	}
	if err := test.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = test.Wait() // the error only reports that the process was killed
	if err := pipe.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(pipe); err != nil {
		t.Errorf("expected the server to end with the test, found it running: %v", err)
	}
}
