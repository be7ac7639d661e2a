package network

import (
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// noteConnection tells the host that the caller has dialed or accepted a connection in a network such as tcp4. Its type is not
// that of package net, and the runtime has no hook for a type check that fails without a panic. So the host looks for such checks
// in the source.
func (l *refusalLog) noteConnection(kind string) {
	if !patched.IsOfSuite() {
		return
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	remark := wire.Remark{Kind: wire.OwnConn, Subject: connTypeOf(kind)}
	if !returnsToUser(stacks.CachedCallers()) {
		if testscope.LinksEnvtest { // its API servers and webhooks have connections all the time
			return
		}
		remark.Kind = wire.LibraryConn
	}
	if !slices.Contains(l.news.Connections, remark) {
		l.news.Connections = append(l.news.Connections, remark)
	}
}

// connTypeOf returns the type of the connections that package net makes in a network.
func connTypeOf(kind string) string {
	switch {
	case isTCP(kind):
		return "*net.TCPConn"
	case strings.HasPrefix(kind, "unix"):
		return "*net.UnixConn"
	}
	return "*net.UDPConn"
}

// returnsToUser reports whether the user's code gets the result of a dial or an accept. It may unwrap a connection of TLS.
func returnsToUser(stack []runtime.Frame) bool {
	for _, f := range stack {
		pkg := stacks.PackageOf(f)
		passesOn := pkg == "runtime" || pkg == "net" || pkg == "crypto/tls" || strings.HasPrefix(pkg, "vmreplay/")
		if !passesOn {
			return stacks.IsWrittenByUser(f)
		}
	}
	return false
}
