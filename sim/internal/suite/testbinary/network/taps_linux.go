package network

import (
	"encoding/binary"
	"net/netip"
	"syscall"
)

// openTaps returns the taps that the system allows. machineAddresses is wire.MachineNetwork.Addresses.
func openTaps(machineAddresses []string) (taps []tap) {
	for _, text := range machineAddresses {
		if address, err := netip.ParseAddr(text); err == nil {
			routeToLoopback(address)
		}
	}
	for _, kind := range []struct{ family, protocol int }{
		{syscall.AF_INET, syscall.IPPROTO_TCP},
		{syscall.AF_INET, syscall.IPPROTO_ICMP},
		{syscall.AF_INET6, syscall.IPPROTO_TCP},
		{syscall.AF_INET6, syscall.IPPROTO_ICMPV6},
	} {
		descriptor, err := syscall.Socket(kind.family, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, kind.protocol)
		if err != nil { // the kernel may lack IPv6
			continue
		}
		t := tap{descriptor: descriptor, isIPv6: kind.family == syscall.AF_INET6, isTCP: kind.protocol == syscall.IPPROTO_TCP}
		if t.isTCP {
			t.dropData()
		}
		taps = append(taps, t)
	}
	return taps
}

// dropData keeps the traffic of open connections from filling the tap's buffer.
func (t tap) dropData() {
	const wholePacket = 1 << 16
	filter := []syscall.SockFilter{
		{Code: syscall.BPF_LD | syscall.BPF_B | syscall.BPF_ABS, K: uint32(t.headerSize() + tcpFlagsOffset)},
		{Code: syscall.BPF_JMP | syscall.BPF_JSET | syscall.BPF_K, K: tcpSYN | tcpRST, Jf: 1},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: wholePacket},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: 0},
	}
	//nolint:staticcheck // only the standard library is available here
	_ = syscall.AttachLsf(t.descriptor, filter) // without the filter, readSegment ignores the data
}

// routeToLoopback makes an address of the real machine local in the suite's namespace, as "ip route add local ADDRESS dev lo"
// does. Without a route the kernel sends no packet, so no tap would see an attempt. That remains so after a failure.
func routeToLoopback(address netip.Addr) {
	const loopbackIndex = 1
	family := byte(syscall.AF_INET6)
	if address.Is4() {
		family = syscall.AF_INET
	}
	order := binary.NativeEndian
	attribute := func(kind uint16, value []byte) []byte {
		header := order.AppendUint16(nil, uint16(syscall.SizeofRtAttr+len(value)))
		return append(order.AppendUint16(header, kind), value...)
	}
	route := []byte{ // struct rtmsg
		family, byte(address.BitLen()), 0, 0,
		syscall.RT_TABLE_LOCAL, syscall.RTPROT_STATIC, syscall.RT_SCOPE_HOST, syscall.RTN_LOCAL,
		0, 0, 0, 0,
	}
	route = append(route, attribute(syscall.RTA_DST, address.AsSlice())...)
	route = append(route, attribute(syscall.RTA_OIF, order.AppendUint32(nil, loopbackIndex))...)

	request := order.AppendUint32(nil, uint32(syscall.NLMSG_HDRLEN+len(route))) // struct nlmsghdr
	request = order.AppendUint16(request, syscall.RTM_NEWROUTE)
	request = order.AppendUint16(request, syscall.NLM_F_REQUEST|syscall.NLM_F_CREATE)
	request = order.AppendUint64(request, 0) // no sequence number and no sender

	descriptor, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, syscall.NETLINK_ROUTE)
	if err != nil {
		return
	}
	defer syscall.Close(descriptor)
	_ = syscall.Sendto(descriptor, append(request, route...), 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK})
}
