package listeners

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// row formats a socket as the kernel does.
func row(local, state string) string {
	address := netip.MustParseAddrPort(local)
	digits := ""
	for bytes := address.Addr().AsSlice(); len(bytes) > 0; bytes = bytes[4:] {
		digits += fmt.Sprintf("%08X", binary.NativeEndian.Uint32(bytes))
	}
	return fmt.Sprintf("   0: %s:%04X 00000000:0000 %s 00000000:00000000\n", digits, address.Port(), state)
}

func TestWhatTheMachineHasAtAnAddress(t *testing.T) {
	const established = "01"
	files := map[string]string{
		"/proc/net/tcp": "  sl  local_address rem_address   st\n" + row("127.0.0.1:1", stateListening) + row("0.0.0.0:2", stateListening) +
			row("127.0.0.1:5", established) + row("192.0.2.1:7", stateListening),
		"/proc/net/tcp6": row("[::1]:3", stateListening) + row("[::]:4", stateListening) + row("[::ffff:127.0.0.1]:8", stateListening),
		"/proc/net/udp":  row("127.0.0.1:6", stateUnconnected) + row("127.0.0.1:1", established) + row("127.0.0.53:53", stateUnconnected),
		"/proc/net/unix": "Num       RefCount Protocol Flags    Type St Inode Path\n" +
			"0000000000000000: 00000002 00000000 00010000 0001 01   282 @with a space\n" +
			"0000000000000000: 00000002 00000000 00000000 0002 01 12345 @datagrams\n" +
			"0000000000000000: 00000003 00000000 00000000 0001 03   283 @client\n",
	}
	names := &machineNames{
		addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
		hostname:  "Runner",
		hosts:     "127.0.0.1 localhost db # old\n192.0.2.9 other\n",
		resolver:  "nameserver 127.0.0.53\n",
	}
	table := newTable(names, func(path string) string { return files[path] })
	for _, c := range []struct {
		protocol wire.SocketProtocol
		name     string
		port     int
		want     Presence
	}{
		{wire.TCP, "127.0.0.1", 1, Listening},
		{wire.TCP, "0.0.0.0", 1, Listening},
		{wire.TCP, "DB.", 1, Listening},
		{wire.TCP, "old", 1, Elsewhere},
		{wire.TCP, "127.0.0.2", 1, Vacant},
		{wire.TCP, "192.0.2.1", 1, Vacant},
		{wire.TCP, "127.0.0.2", 2, Listening},
		{wire.TCP, "192.0.2.1", 2, Listening},
		{wire.TCP, "192.0.2.9", 2, Elsewhere},
		{wire.TCP, "other", 2, Elsewhere},
		{wire.TCP, "::1", 2, Vacant},
		{wire.TCP, "localhost", 3, Listening},
		{wire.TCP, "app.localhost", 3, Listening},
		{wire.TCP, "127.0.0.1", 3, Vacant},
		{wire.TCP, "127.0.0.1", 4, Listening},
		{wire.TCP, "127.0.0.1", 5, Vacant},
		{wire.TCP, "127.0.0.1", 6, Vacant},
		{wire.TCP, "runner", 7, Listening},
		{wire.TCP, "127.0.0.1", 8, Listening},
		{wire.TCP, "127.0.0.1", 0, Elsewhere},
		{wire.UDP, "localhost", 6, Listening},
		{wire.UDP, "localhost", 1, Vacant},
		{wire.UDP, "127.0.0.53", 53, NameServer},
		{wire.Unix, "@with a space", 0, Listening},
		{wire.Unix, "@datagrams", 0, Listening},
		{wire.Unix, "@client", 0, Vacant},
		{wire.Unix, t.TempDir() + "/missing", 0, Vacant},
		{wire.Unix, t.TempDir(), 0, Elsewhere},
	} {
		address := wire.SocketAddress{Protocol: c.protocol, Name: c.name, Port: c.port}
		if got := table.At(address); got != c.want {
			t.Errorf("%v: expected the presence %d, found %d", address, c.want, got)
		}
	}
	for address, want := range map[wire.SocketAddress]bool{
		{Port: 7}:                    true,
		{Port: 5}:                    false,
		{Name: "127.0.0.1", Port: 7}: false,
		{Name: "127.0.0.1", Port: 4}: true,
	} {
		address.Protocol = wire.TCP
		if got := table.IsTaken(address); got != want {
			t.Errorf("%v: expected taken to be %t, found %t", address, want, got)
		}
	}
}
