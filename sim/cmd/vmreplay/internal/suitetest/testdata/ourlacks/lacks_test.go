// Package ourlacks needs what the simulation or its isolation lacks. Only TestBroken, TestFailingProgram and TestWrongType
// fail under go test. The test that runs the package provides the socket $DAEMON, and the file
// original with the hard link link.
package ourlacks

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestMain makes the binary a client or a server, for the tests that start it as a program.
func TestMain(m *testing.M) {
	if path := os.Getenv("DIAL"); path != "" {
		if _, err := net.Dial("unix", path); err != nil {
			panic(err)
		}
		return
	}
	if address := os.Getenv("LISTEN"); address != "" {
		l, err := net.Listen("tcp", address)
		if err != nil {
			panic(err)
		}
		fmt.Println("ready")
		_, _ = l.Accept()
		return
	}
	m.Run()
}

func self(variable string) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = []string{variable}
	return cmd
}

func TestDaemon(t *testing.T) { check(t, self("DIAL="+os.Getenv("DAEMON")).Run()) }

func TestHardLink(t *testing.T) {
	check(t, os.WriteFile("original", []byte("new"), 0o600))
	if text, _ := os.ReadFile("link"); string(text) != "new" {
		t.Errorf("the link has %q", text)
	}
}

func TestBroken(t *testing.T) {
	check(t, os.WriteFile(filepath.Join(t.TempDir(), "own"), nil, 0o600))
	t.Error("this test is broken")
}

func TestDate(t *testing.T) {
	out, err := exec.Command("date", "+%s").Output()
	check(t, err)
	var seconds int64
	_, err = fmt.Sscan(string(out), &seconds)
	check(t, err)
	if apart := time.Since(time.Unix(seconds, 0)).Abs(); apart > time.Minute {
		t.Errorf("the clocks are %v apart", apart)
	}
}

func TestFailingProgram(t *testing.T) { check(t, exec.Command("false").Run()) }

func TestServerProgram(t *testing.T) {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	check(t, free.Close())
	server := self("LISTEN=" + free.Addr().String())
	out, err := server.StdoutPipe()
	check(t, err)
	check(t, server.Start())
	defer server.Wait()
	defer server.Process.Kill()
	_, err = out.Read(make([]byte, 1))
	check(t, err)
	_, err = net.Dial("tcp", free.Addr().String())
	check(t, err)
}

func TestConnType(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	c, err := net.Dial("tcp", l.Addr().String())
	check(t, err)
	check(t, c.(*net.TCPConn).SetNoDelay(true))
}

func TestWrongType(t *testing.T) {
	c, _ := net.Pipe()
	check(t, c.(*net.TCPConn).SetNoDelay(true))
}
