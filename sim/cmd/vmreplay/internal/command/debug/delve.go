package debug

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
)

const installDelve = "go install github.com/go-delve/delve/cmd/dlv@latest"

// A delve is the user's installation of Delve.
type delve struct {
	path string
	// minor and patch are the numbers of its version, 1.minor.patch.
	minor, patch int
}

var (
	delveVersion = regexp.MustCompile(`(?m)^Version: 1\.(\d+)\.(\d+)`)
	goVersion    = regexp.MustCompile(`go1\.(\d+)`)
)

func findDelve() (*delve, error) {
	path, err := exec.LookPath("dlv")
	if err != nil {
		return nil, fmt.Errorf("expected Delve's command dlv on the PATH, found none: install it with: %s", installDelve)
	}
	out, err := exec.Command(path, "version").CombinedOutput()
	found := delveVersion.FindSubmatch(out)
	if err != nil || found == nil {
		return nil, fmt.Errorf("%s version: expected Delve's version, found %q: install it with: %s", path, strings.TrimSpace(string(out)), installDelve)
	}
	minor, _ := strconv.Atoi(string(found[1])) // the pattern matches only numbers
	patch, _ := strconv.Atoi(string(found[2]))
	return &delve{path, minor, patch}, nil
}

// lateSupport holds the P of the first Delve 1.N.P that supports go1.N, by N, where it is not 0.
var lateSupport = map[int]int{25: 1}

// supports returns an error if Delve is too old for a version of Go. Delve checks that itself only for
// the programs that it starts.
func (d *delve) supports(version string) error {
	found := goVersion.FindStringSubmatch(version)
	if found == nil {
		return nil
	}
	if minor, _ := strconv.Atoi(found[1]); minor > d.minor || minor == d.minor && d.patch < lateSupport[minor] {
		return fmt.Errorf("%s: expected Delve 1.%d.%d or later, because the controller is built with %s, found 1.%d.%d: update it with: %s",
			d.path, minor, lateSupport[minor], version, d.minor, d.patch, installDelve)
	}
	return nil
}

// loopback returns the address for Options.Listen, with an IP address in place of localhost. It refuses
// any address that another machine could reach.
func loopback(address string) (string, error) {
	if address == "" {
		return "", nil
	}
	numeric := address
	if port, ok := strings.CutPrefix(address, "localhost:"); ok {
		numeric = "127.0.0.1:" + port
	}
	parsed, err := netip.ParseAddrPort(numeric)
	if err != nil || !parsed.Addr().IsLoopback() {
		return "", fmt.Errorf("--listen: expected a loopback address with a port, such as 127.0.0.1:2345, found %q: whoever reaches Delve can run any code as you; from another machine, forward the port with ssh -L", address)
	}
	return parsed.String(), nil
}

// A server is a headless Delve that is attached to a process.
type server struct {
	cmd     *exec.Cmd
	address chan string   // receives the address on which it listens
	ended   chan struct{} // closed when it has exited
	output  []string      // its other lines; valid once ended is closed
}

// listening starts the line in which Delve announces its address.
const listening = "API server listening at: "

// attach starts a server. With shared, it serves several clients and outlives them; otherwise it detaches
// and exits when its only client leaves.
func (d *delve) attach(pid int, address string, shared bool) (*server, error) {
	cmd := exec.Command(d.path, "attach", strconv.Itoa(pid), "--headless", "--api-version=2", "--listen="+address, "--accept-multiclient="+strconv.FormatBool(shared))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C is not for the server
	from, to, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer to.Close()
	cmd.Stdout, cmd.Stderr = to, to
	if err := cmd.Start(); err != nil {
		from.Close()
		return nil, err
	}
	s := &server{cmd: cmd, address: make(chan string, 1), ended: make(chan struct{})}
	go func() {
		defer close(s.ended)
		defer from.Close()
		for lines := bufio.NewScanner(from); lines.Scan(); {
			if address, ok := strings.CutPrefix(lines.Text(), listening); ok && len(s.address) == 0 {
				s.address <- address
			} else {
				s.output = append(s.output, lines.Text())
			}
		}
	}()
	return s, nil
}

// stop kills the server and the helpers in its process group, and returns its output.
func (s *server) stop() string {
	if s.cmd.ProcessState == nil {
		_ = syscall.Kill(-s.cmd.Process.Pid, syscall.SIGKILL) // fails if all have exited
		<-s.ended
		_ = s.cmd.Wait() // the status of a killed process says nothing
	}
	return strings.Join(s.output, "\n")
}

// dial connects to an address that a server has announced.
func dial(address string) (net.Conn, error) {
	if filepath.IsAbs(address) {
		return net.Dial("unix", address)
	}
	return net.Dial("tcp", address)
}

// setBreakpoint sets a breakpoint that only the visit hits.
func setBreakpoint(conn net.Conn, v visit) error {
	breakpoint := fields{
		"name": "vmreplay", "addrs": []uintptr{v.PC},
		"Cond": fmt.Sprintf("runtime.curg.goid == %d", v.Goroutine), "HitCond": "== 1",
	}
	if err := call(conn, "CreateBreakpoint", fields{"Breakpoint": breakpoint}, nil); err != nil {
		return fmt.Errorf("set a breakpoint at %s: %w", v.Place, err)
	}
	return nil
}

type fields = map[string]any

// call calls a method of Delve's JSON-RPC API. result may be nil. It leaves the connection ready for another client.
func call(conn net.Conn, method string, arguments fields, result any) error {
	if err := json.NewEncoder(conn).Encode(fields{"id": 0, "method": "RPCServer." + method, "params": []any{arguments}}); err != nil {
		return err
	}
	line, err := bufio.NewReader(conn).ReadBytes('\n')
	if err != nil {
		return err
	}
	response := struct {
		Result any
		Error  string
	}{Result: result}
	if err := json.Unmarshal(line, &response); err != nil || response.Error == "" {
		return err
	}
	return errors.New(response.Error)
}
