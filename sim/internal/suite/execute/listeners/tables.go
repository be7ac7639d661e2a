package listeners

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"strconv"
	"strings"
)

// This file reads the formats of proc_net(5).

// The states in which a socket of TCP or of UDP takes what anyone sends.
const (
	stateListening   = "0A"
	stateUnconnected = "07"
)

// parseInternet returns the local addresses of the sockets in one state.
func parseInternet(table, state string) (all []netip.AddrPort) {
	const localColumn, stateColumn = 1, 3
	for line := range strings.Lines(table) {
		columns := strings.Fields(line)
		if len(columns) <= stateColumn || columns[stateColumn] != state {
			continue
		}
		if local, isValid := parseAddress(columns[localColumn]); isValid {
			all = append(all, local)
		}
	}
	return all
}

// parseAddress takes a text such as 0100007F:1F90. The kernel prints each four bytes of the IP address as one number.
func parseAddress(text string) (_ netip.AddrPort, isValid bool) {
	const wordSize = 4
	digits, portDigits, _ := strings.Cut(text, ":")
	words, badWords := hex.DecodeString(digits)
	port, badPort := strconv.ParseUint(portDigits, 16, 16)
	if badWords != nil || badPort != nil {
		return netip.AddrPort{}, false
	}
	var bytes []byte
	for ; len(words) >= wordSize; words = words[wordSize:] {
		bytes = binary.NativeEndian.AppendUint32(bytes, binary.BigEndian.Uint32(words))
	}
	address, isValid := netip.AddrFromSlice(bytes)
	return netip.AddrPortFrom(address.Unmap(), uint16(port)), isValid
}

// A unixListener is a Unix socket that takes connections or datagrams.
type unixListener struct {
	// name is a path, or an abstract name that begins with @.
	name     string
	isStream bool
}

func parseUnix(table string) (all []unixListener) {
	const flagsColumn, typeColumn, nameColumn = 3, 4, 7
	const acceptsConnections, streamType, datagramType = "00010000", "0001", "0002"
	for line := range strings.Lines(table) {
		columns := strings.Fields(line)
		if len(columns) <= nameColumn {
			continue
		}
		if columns[flagsColumn] != acceptsConnections && columns[typeColumn] != datagramType {
			continue
		}
		name := strings.TrimSuffix(line, "\n") // may contain spaces
		for range nameColumn {
			_, name, _ = strings.Cut(strings.TrimLeft(name, " "), " ")
		}
		all = append(all, unixListener{name: name, isStream: columns[typeColumn] == streamType})
	}
	return all
}
