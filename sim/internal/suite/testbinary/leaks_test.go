package testbinary

import (
	"fmt"
	"strings"
	"testing"
)

func TestALeakCheckSeesTheGoroutinesOfRealEnvtest(t *testing.T) {
	goroutine := func(id, parent int, creator string, functions ...string) string {
		text := fmt.Sprintf("goroutine %d [select]:\n", id)
		for _, function := range functions {
			text += function + "(0x1)\n\tfile.go:1\n"
		}
		return text + fmt.Sprintf("created by %s in goroutine %d\n\tfile.go:2\n", creator, parent)
	}
	const read = "vmreplay/agent/network.(*socket).Read"
	caller := goroutine(5, 1, "vmreplay/testbinary.serve.func1", "main.main")
	ownServer := goroutine(9, 5, "net/http.(*Server).Serve", "net/http.(*conn).serve")
	dump := strings.Join([]string{
		caller,
		goroutine(8, 7, "net/http.(*serverConn).serve", read, "net/http.(*serverConn).readFrames"),
		goroutine(6, 5, "vmreplay/testbinary.(*apiServer).listen", "vmreplay/testbinary.(*apiServer).listen.func1"),
		goroutine(7, 6, "net/http.(*Server).Serve", "net/http.(*conn).serve"),
		ownServer,
		goroutine(10, 60, "net/http.(*Transport).dialConn", read, "net/http.(*persistConn).readLoop"),
	}, "\n")
	client := strings.Replace(goroutine(10, 60, "net/http.(*Transport).dialConn", "net/http.(*persistConn).readLoop"), "[select]:\n", waitForSocket, 1)
	if got, want := asOnRealEnvtest(dump), strings.Join([]string{caller, ownServer, client}, "\n"); got != want {
		t.Errorf("expected\n%s\nfound\n%s", want, got)
	}
}
