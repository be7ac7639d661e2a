package listeners

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestASocketsFileCountsOnlyWhileItsServerListens(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: "relative.sock"})
	if err != nil {
		t.Fatal(err)
	}
	l.SetUnlinkOnClose(false)
	address := wire.SocketAddress{Protocol: wire.Unix, Name: filepath.Join(dir, "relative.sock")}
	if got := NewTable().At(address); got != Listening {
		t.Errorf("expected a listener, found the presence %d", got)
	}
	l.Close()
	if _, err := os.Stat(address.Name); err != nil || NewTable().At(address) != Vacant {
		t.Errorf("expected a file without a listener, found a listener or the error %v", err)
	}
}
