package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var nameLookups = &patch.Patch{
	Name:      "name-lookups",
	Purpose:   "answers lookups of names and of network interfaces from the simulation",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("net/lookup.go", "Resolver.lookupIPAddr").Prepend(`
			if vmreplayLookup != nil {
				return vmreplayLookup(host)
			}`),
		patch.Func("net/lookup.go", "Resolver.LookupHost").Prepend(`
			if vmreplayLookup != nil {
				return vmreplayLookupHost(host)
			}`),
		// Lookups of anything but addresses find no records.
		patch.Func("net/dnsclient_unix.go", "Resolver.lookup").Prepend(`
			if vmreplayLookup != nil {
				return dnsmessage.Parser{}, "", noRecords(name)
			}`),
		// These two lookups may use the C library's resolver.
		patch.Func("net/lookup_unix.go", "Resolver.lookupCNAME").Prepend(`
			if vmreplayLookup != nil {
				return podLookupCNAME(name)
			}`),
		patch.Func("net/lookup_unix.go", "Resolver.lookupAddr").Prepend(`
			if vmreplayLookup != nil {
				return podLookupAddr(addr)
			}`),
		patch.Func("net/interface_linux.go", "interfaceTable").Prepend(`
			if vmreplayInterfaces != nil {
				return podInterfaces(ifindex), nil
			}`),
		patch.Func("net/interface_bsd.go", "interfaceTable").Prepend(`
			if vmreplayInterfaces != nil {
				return podInterfaces(ifindex), nil
			}`),
		patch.Func("net/interface_linux.go", "interfaceAddrTable").Prepend(`
			if vmreplayInterfaces != nil {
				return podAddresses(ifi), nil
			}`),
		patch.Func("net/interface_bsd.go", "interfaceAddrTable").Prepend(`
			if vmreplayInterfaces != nil {
				return podAddresses(ifi), nil
			}`),
		patch.Func("net/interface.go", "Interface.MulticastAddrs").Prepend(`
			if vmreplayInterfaces != nil && ifi != nil {
				return nil, nil
			}`),
	},
}
