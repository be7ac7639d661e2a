package network

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func (n *LoopbackNetwork) listenUnix(path string) (net.Listener, error) {
	l, err := n.listenInMemory("unix", path)
	if err != nil {
		return nil, err
	}
	n.usedPaths[l.Addr().String()] = true
	return &listener{Listener: l, network: n}, nil
}

// dialUnix reaches only the suite's own listeners, and reports an attempt to reach another process, such as Docker.
func (n *LoopbackNetwork) dialUnix(ctx context.Context, path string) (net.Conn, error) {
	c, err := n.dialInMemory(ctx, "unix", path)
	if err == nil || n.usedPaths[path] {
		return c, err
	}
	isInOwnFolder := strings.HasPrefix(path, n.tempDir+"/")
	if !isInOwnFolder {
		n.refusals.refuseUnix(path)
	}
	isTemporary := isInOwnFolder || strings.HasPrefix(path, filepath.Clean(os.TempDir())+"/")
	awaitsOwnListener := isTemporary && errors.Is(err, syscall.ENOENT)
	if !awaitsOwnListener {
		n.reportUnreachable(path)
	}
	return nil, err
}

// reportUnreachable leaves out the name of the run's own temporary folder, which differs between runs.
func (n *LoopbackNetwork) reportUnreachable(address string) {
	n.host.Remark(wire.NoNetwork, strings.Replace(address, n.tempDir+"/", "$TMPDIR/", 1))
}
