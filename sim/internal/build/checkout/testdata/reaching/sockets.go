package main

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// useHostSockets connects to the test's listeners, and listens on their addresses, which the host
// would refuse as being in use.
func useHostSockets() {
	tcp, udp := must(net.ResolveTCPAddr("tcp", os.Getenv("TCP"))), must(net.ResolveUDPAddr("udp", os.Getenv("UDP")))
	unix, gram := &net.UnixAddr{Net: "unix", Name: os.Getenv("UNIX")}, &net.UnixAddr{Net: "unixgram", Name: os.Getenv("UNIXGRAM")}
	fails := func(_ any, err error) { expect(err != nil, "that a connection to the host fails") }
	fails(net.DialTCP("tcp", nil, tcp))
	fails(net.DialUnix("unix", nil, unix))
	for _, to := range []net.Addr{tcp, udp, unix, gram} {
		fails(net.Dial(to.Network(), to.String()))
		fails(net.DialTimeout(to.Network(), to.String(), time.Second))
	}
	loopback := &net.IPAddr{IP: tcp.IP}
	fails(net.DialIP("ip4:udp", nil, loopback))
	fails(net.ListenIP("ip4:udp", loopback))

	for _, c := range []net.Conn{must(net.DialUDP("udp", nil, udp)), must(net.DialUnix("unixgram", nil, gram))} {
		must(c.Write([]byte("lost")))
		c.Close()
	}
	sender := must(net.ListenUDP("udp", nil))
	must(sender.WriteTo([]byte("lost"), udp))
	must(sender.WriteToUDPAddrPort([]byte("lost"), udp.AddrPort()))
	_, _, err := sender.WriteMsgUDP([]byte("lost"), nil, udp)
	expect(errors.Join(err, sender.Close()) == nil, "that a datagram is sent", err)

	closes := func(c io.Closer, err error) { expect(err == nil && c.Close() == nil, "a listener of the pod", err) }
	closes(net.Listen("tcp", tcp.String()))
	closes(net.ListenTCP("tcp", tcp))
	closes(net.Listen("unix", unix.Name))
	closes(net.ListenUnix("unix", unix)) // Close would remove the host's socket
	closes(net.ListenUDP("udp", udp))
	closes(net.ListenMulticastUDP("udp", must(net.InterfaceByName("lo")), udp))
	closes(net.ListenPacket("udp", udp.String()))
	closes(net.ListenUnixgram("unixgram", gram))

	// A resolver that asks the test's listener, if it asks anyone.
	r := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		expect(false, "that no name server is asked")
		return net.DialUDP("udp", nil, udp)
	}}
	ctx, name := context.Background(), "name.invalid"
	_, _ = r.LookupHost(ctx, name)
	_, _ = r.LookupIPAddr(ctx, name)
	_, _ = r.LookupNetIP(ctx, "ip", name)
	_, _ = r.LookupCNAME(ctx, name)
	_, _, _ = r.LookupSRV(ctx, "", "", name)
	fails(r.LookupAddr(ctx, "192.0.2.1"))
	fails(r.LookupMX(ctx, name))
	fails(r.LookupNS(ctx, name))
	fails(r.LookupTXT(ctx, name))
	addresses := must(net.InterfaceAddrs())
	expect(len(addresses) == 2 && addresses[1].String() == "10.0.0.2/24", "the pod's addresses", addresses)
}

// useOwnSockets checks that the program can reach itself.
func useOwnSockets() {
	echo := func(l net.Listener) {
		c := must(l.Accept())
		_, _ = io.Copy(c, c)
	}
	tcp, unix := must(net.ListenTCP("tcp", nil)), must(net.ListenUnix("unix", &net.UnixAddr{Name: "/own.sock"}))
	udp := must(net.ListenUDP("udp", nil))
	go echo(tcp)
	go echo(unix)
	go func() {
		for b := make([]byte, 10); ; {
			n, from, err := udp.ReadFromUDP(b)
			if err != nil {
				return
			}
			must(udp.WriteToUDP(b[:n], from))
		}
	}()
	for _, c := range []net.Conn{
		must(net.DialTCP("tcp", nil, tcp.Addr().(*net.TCPAddr))), must(net.DialUnix("unix", nil, unix.Addr().(*net.UnixAddr))),
		must(net.DialUDP("udp", nil, udp.LocalAddr().(*net.UDPAddr))), must(net.Dial("udp", udp.LocalAddr().String())),
	} {
		b := make([]byte, 10)
		must(c.Write([]byte("echo")))
		expect(string(b[:must(c.Read(b))]) == "echo", "an echo from "+c.RemoteAddr().String())
		start := time.Now()
		_ = c.SetDeadline(start.Add(time.Minute))
		_, err := c.Read(b)
		expect(errors.Is(err, os.ErrDeadlineExceeded) && time.Since(start) == time.Minute, "a deadline in virtual time", err)
	}
	_, err := net.ListenUDP("udp", udp.LocalAddr().(*net.UDPAddr))
	expect(errors.Is(err, syscall.EADDRINUSE), "a port in use", err)
}
