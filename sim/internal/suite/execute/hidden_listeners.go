package execute

import (
	"net"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/listeners"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// tableLifetime is the real time for which one reading of the kernel's sockets serves. A reading takes milliseconds, and a
// suite may retry a connection thousands of times. A later reading finds a server that a started program has had Docker start.
const tableLifetime = 100 * time.Millisecond

// A listenerWatch turns the addresses that a suite was refused or listens at into remarks, according to what the real machine has there.
type listenerWatch struct {
	table *listeners.SocketTable
	// readAt is the real time at which table was made.
	readAt time.Time
	// hiddenPorts holds the remarks of the kind wire.HiddenListener by their TCP ports.
	hiddenPorts map[int][]wire.Remark
}

// observe takes the news of an event, which may be nil, before p sees the event itself.
func (w *listenerWatch) observe(news *wire.SocketNews, p *progress) {
	if news == nil {
		return
	}
	for _, address := range news.Refused {
		remark := wire.Remark{Subject: describeSocket(address)}
		switch w.currentTable().At(address) {
		case listeners.Elsewhere:
			continue
		case listeners.NameServer: // as for a lookup of the suite's own, the test may well expect it to fail
			remark = wire.Remark{Kind: wire.NoNetwork, Subject: "the name server " + address.Name}
		case listeners.Vacant:
			remark.Kind = wire.NoListener
		case listeners.Listening:
			remark.Kind = wire.HiddenListener
			w.remember(address, remark)
		}
		p.remark(remark)
	}
	for _, port := range news.Served { // the test was waiting for a server of its own
		p.withdraw(w.hiddenPorts[port])
	}
	for _, address := range news.Bound {
		if w.currentTable().IsTaken(address) {
			p.remark(wire.Remark{Kind: wire.BusyPort, Subject: describeSocket(address)})
		}
	}
	for _, remark := range news.Connections {
		p.remark(remark)
	}
}

func (w *listenerWatch) remember(address wire.SocketAddress, remark wire.Remark) {
	if address.Protocol != wire.TCP || slices.Contains(w.hiddenPorts[address.Port], remark) {
		return
	}
	if w.hiddenPorts == nil {
		w.hiddenPorts = map[int][]wire.Remark{}
	}
	w.hiddenPorts[address.Port] = append(w.hiddenPorts[address.Port], remark)
}

func (w *listenerWatch) currentTable() *listeners.SocketTable {
	var clock syscall.Timeval
	_ = syscall.Gettimeofday(&clock) // package time is virtual here. The call fails only for a bad pointer
	now := time.Unix(clock.Unix())
	if now.Sub(w.readAt).Abs() > tableLifetime {
		w.table = listeners.NewTable()
		w.readAt = now
	}
	return w.table
}

func describeSocket(address wire.SocketAddress) string {
	if address.Protocol == wire.Unix {
		return address.Name
	}
	text := net.JoinHostPort(address.Name, strconv.Itoa(address.Port))
	if address.Protocol == wire.UDP {
		return text + " (UDP)"
	}
	return text
}
