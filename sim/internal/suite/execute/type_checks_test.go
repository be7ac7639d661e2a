package execute

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// moduleWithTypeChecks returns the folder of a tested package.
func moduleWithTypeChecks(t *testing.T) string {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/m\n",
		"proxy/proxy.go": `package proxy
			import ("net"; "example.com/m/tune"; "example.com/more/foreign")
			func hijacked(c net.Conn) { var _, isUnix = (c.(*net.UnixConn)) }
			func sure(c net.Conn, l net.Listener) { c.(*net.TCPConn).CloseWrite(); _, ok := l.(*net.TCPListener) }`,
		"proxy/proxy_test.go": `package proxy
			import . "net"
			func TestDatagrams(t *testing.T) { if _, ok := c.(*UDPConn); ok {} }`,
		"proxy/raw_test.go": `package proxy
			import "syscall"
			func TestOptions(t *testing.T) { if _, ok := c.(syscall.Conn); ok {} }`,
		"tune/tune.go": `package tune
			import stdnet "net"
			func KeepAlive(c stdnet.Conn) { switch c.(type) { case nil, *stdnet.TCPConn, *net.UnixConn: } }`,
		"tune/tune_test.go": `package tune; import "net"; var _, ok = c.(*net.TCPConn)`,
		"tune/broken.go":    "not Go",
		"unused/unused.go":  `package unused; import "net"; var _, ok = c.(*net.TCPConn)`,
	} {
		testfiles.Write(t, filepath.Join(dir, name), text)
	}
	return filepath.Join(dir, "proxy")
}

func TestATypeCheckCountsOnlyForTheConnectionsThatItMaySee(t *testing.T) {
	checks := typeChecksOf(&suite.Invocation{Dir: moduleWithTypeChecks(t)})
	for name, c := range map[string]struct {
		test       string
		connection wire.Remark
		want       []string
	}{
		"no connection":                  {test: "TestDatagrams"},
		"an imported helper":             {"TestA", wire.Remark{Kind: wire.OwnConn, Subject: "*net.TCPConn"}, []string{"for *net.TCPConn at tune/tune.go:3"}},
		"a server of a library":          {"TestA", wire.Remark{Kind: wire.LibraryConn, Subject: "*net.TCPConn"}, nil},
		"a callback of the package":      {"TestA", wire.Remark{Kind: wire.LibraryConn, Subject: "*net.UnixConn"}, []string{"for *net.UnixConn at proxy/proxy.go:3"}},
		"a subtest of the checking test": {"TestDatagrams/a", wire.Remark{Kind: wire.OwnConn, Subject: "*net.UDPConn"}, []string{"for *net.UDPConn at proxy/proxy_test.go:3"}},
		"an interface of all sockets":    {"TestOptions", wire.Remark{Kind: wire.OwnConn, Subject: "*net.UDPConn"}, []string{"for syscall.Conn at proxy/raw_test.go:3"}},
		"another test":                   {"TestA", wire.Remark{Kind: wire.OwnConn, Subject: "*net.UDPConn"}, nil},
	} {
		for _, end := range []wire.TestState{wire.Passed, wire.Failed, wire.Skipped} {
			p := progress{typeChecks: checks}
			test := wire.Test{Kind: wire.GoTest, Name: c.test}
			p.observe(wire.TestProgress{Test: test, State: wire.Running})
			p.remark(c.connection)
			p.observe(wire.TestProgress{Test: test, State: end})
			var found []string
			for _, lack := range p.Lacks {
				found = slices.Concat(found, suite.Subjects(lack.Remarks, wire.ConnTypeCheck))
			}
			if diff := cmp.Diff(c.want, found); diff != "" {
				t.Errorf("%s, %v (-want +got):\n%s", name, end, diff)
			}
		}
	}
}
