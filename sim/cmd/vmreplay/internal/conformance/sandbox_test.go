//go:build conformance

package conformance

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

// TestSandbox is here, and not among the unit tests, because it needs user namespaces as confirm does.
func TestSandbox(t *testing.T) {
	onHost, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer onHost.Close()
	root, secret := t.TempDir(), filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(secret, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf(`
		test -e %q || echo no file of the host
		test -w /usr/bin || echo programs are read-only
		(: </dev/tcp/127.0.0.1/%d) 2>/dev/null || echo no port of the host
		echo "$HOSTNAME" >/dev/tcp/127.0.0.2/443
		echo own >/file
		exit 7`, secret, onHost.Addr().(*net.TCPAddr).Port)
	var out strings.Builder
	box, err := realtime.CreateSandbox(&realtime.SandboxSpec{Root: root, Program: "/bin/bash", Args: []string{"bash", "-c", script}, Hostname: "pod", Output: &out})
	if err != nil {
		t.Fatal(err)
	}
	inside, err := box.Listen([4]byte{127, 0, 0, 2}, 443)
	if err != nil {
		t.Fatal(err)
	}
	defer inside.Close()
	if err := box.Start(); err != nil {
		t.Fatal(err)
	}
	status := box.Wait()
	if want := "no file of the host\nprograms are read-only\nno port of the host\n"; out.String() != want || fmt.Sprint(status) != "exit status 7" {
		t.Fatalf("want %q and exit status 7, found %q and %v", want, out.String(), status)
	}
	conn, err := inside.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if sent, _ := io.ReadAll(conn); string(sent) != "pod\n" {
		t.Errorf("want the host name from inside, found %q", sent)
	}
	if own, _ := os.ReadFile(filepath.Join(root, "file")); string(own) != "own\n" {
		t.Errorf("want the program's file in its root, found %q", own)
	}
}

func TestTheSandboxReportsTheCPUTimeOfItsProgram(t *testing.T) {
	box, err := realtime.CreateSandbox(&realtime.SandboxSpec{Root: t.TempDir(), Program: "/bin/bash", Args: []string{"bash", "-c", "while :; do :; done"}, Hostname: "pod", Output: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	g := gomega.NewWithT(t)
	g.Expect(box.Start()).To(gomega.Succeed())
	before := box.CPUTime()
	g.Eventually(box.CPUTime, time.Minute, 200*time.Millisecond).Should(gomega.BeNumerically(">", before+300*time.Millisecond))
	box.Kill()
	g.Expect(box.Wait()).To(gomega.HaveOccurred())
	g.Expect(box.CPUTime()).To(gomega.BeZero())
}
