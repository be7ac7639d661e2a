package builtin

import (
	"net"
	"net/netip"
	"strings"

	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/registry/core/service/ipallocator"
)

// ipAllocators returns the primary IP family, and an allocator for each family. ranged reports whether the
// list of taken values starts with service ranges.
func (h *allocations) ipAllocators(taken []string) (primary api.IPFamily, byFamily map[api.IPFamily]ipallocator.Interface, ranged bool) {
	byFamily = map[api.IPFamily]ipallocator.Interface{}
	for _, value := range taken {
		if !strings.Contains(value, "/") {
			break
		}
		within, family := netip.MustParsePrefix(value), api.IPv4Protocol
		if within.Addr().Is6() {
			family = api.IPv6Protocol
		}
		if !ranged {
			primary, ranged = family, true
		}
		byFamily[family] = rangeAllocator{ipAllocator{allocations: h}, within}
	}
	if !ranged {
		primary, byFamily[api.IPv4Protocol] = api.IPv4Protocol, ipAllocator{allocations: h}
	}
	return primary, byFamily, ranged
}

// rangeAllocator assigns the highest free IP of a range. A real server picks at random, but leaves the lowest
// IPs to Services that ask for one.
type rangeAllocator struct {
	ipAllocator
	within netip.Prefix
}

func (a rangeAllocator) Allocate(ip net.IP) error {
	address, _ := netip.AddrFromSlice(ip) // no range contains the invalid address
	if address = address.Unmap(); !a.within.Contains(address) || address == a.within.Addr() || address.Is4() && address == a.last() {
		return ipallocator.ErrMismatchedNetwork
	}
	return a.ipAllocator.Allocate(ip)
}

func (a rangeAllocator) AllocateNext() (net.IP, error) {
	for address := a.last().Prev(); a.within.Addr().Less(address); address = address.Prev() {
		if a.take(address.String()) {
			return address.AsSlice(), nil
		}
	}
	return nil, ipallocator.ErrFull
}

func (a rangeAllocator) last() netip.Addr {
	octets := a.within.Addr().AsSlice()
	for i, mask := range net.CIDRMask(a.within.Bits(), 8*len(octets)) {
		octets[i] |= ^mask
	}
	address, _ := netip.AddrFromSlice(octets) // the length is that of an address
	return address
}
