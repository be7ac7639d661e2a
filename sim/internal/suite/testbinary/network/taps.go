package network

import (
	"encoding/binary"
	"net"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A tap is a raw socket that gets a copy of the kernel's answers to attempts: the TCP segments that accept or refuse a connection,
// or the ICMP messages that refuse a datagram.
type tap struct {
	descriptor int
	isIPv6     bool
	isTCP      bool
}

// The layout of the packets, which the kernel makes itself and without options in the IP header.
const (
	ipv4HeaderSize = 20
	ipv6HeaderSize = 40
	icmpHeaderSize = 8
	portsSize      = 4 // both TCP and UDP begin with the ports of the sender and of the receiver

	tcpSequenceOffset = 4
	tcpFlagsOffset    = 13
	tcpSYN            = 0x02
	tcpRST            = 0x04
	tcpACK            = 0x10

	// The type and the code of the message "port unreachable".
	icmpv4NoPort = 3<<8 | 3
	icmpv6NoPort = 1<<8 | 4
)

// headerSize returns how many bytes precede the TCP or ICMP header. A raw socket of IPv6 gets no IP header.
func (t tap) headerSize() int {
	if t.isIPv6 {
		return 0
	}
	return ipv4HeaderSize
}

func (t tap) drain(log *refusalLog) {
	var packet [128]byte
	for {
		size, sender, err := syscall.Recvfrom(t.descriptor, packet[:], syscall.MSG_DONTWAIT)
		if err != nil {
			return
		}
		if size < t.headerSize() {
			continue
		}
		if payload := packet[t.headerSize():size]; t.isTCP {
			readSegment(payload, ipOf(sender), log)
		} else {
			t.readICMP(payload, log)
		}
	}
}

func ipOf(address syscall.Sockaddr) net.IP {
	switch address := address.(type) {
	case *syscall.SockaddrInet4:
		return address.Addr[:]
	case *syscall.SockaddrInet6:
		return address.Addr[:]
	}
	return nil
}

// readSegment takes a TCP segment. Only the reset that answers a SYN has the sequence number 0.
func readSegment(segment []byte, sender net.IP, log *refusalLog) {
	if len(segment) <= tcpFlagsOffset {
		return
	}
	port := int(binary.BigEndian.Uint16(segment))
	switch segment[tcpFlagsOffset] & (tcpSYN | tcpRST | tcpACK) {
	case tcpSYN | tcpACK:
		log.serve(port)
	case tcpRST | tcpACK:
		if binary.BigEndian.Uint32(segment[tcpSequenceOffset:]) == 0 {
			log.refuse(wire.SocketAddress{Protocol: wire.TCP, Name: sender.String(), Port: port})
		}
	}
}

// readICMP takes an ICMP message, which quotes the headers of the refused datagram. The IP header ends with the destination.
func (t tap) readICMP(message []byte, log *refusalLog) {
	noPort := uint16(icmpv4NoPort)
	quotedSize := ipv4HeaderSize
	addressSize := net.IPv4len
	if t.isIPv6 {
		noPort = icmpv6NoPort
		quotedSize = ipv6HeaderSize
		addressSize = net.IPv6len
	}
	udpOffset := icmpHeaderSize + quotedSize
	if len(message) < udpOffset+portsSize || binary.BigEndian.Uint16(message) != noPort {
		return
	}
	destination := net.IP(message[udpOffset-addressSize : udpOffset])
	port := binary.BigEndian.Uint16(message[udpOffset+portsSize/2:])
	log.refuse(wire.SocketAddress{Protocol: wire.UDP, Name: destination.String(), Port: int(port)})
}
