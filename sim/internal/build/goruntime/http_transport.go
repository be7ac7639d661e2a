package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var httpTransport = &patch.Patch{
	Name:      "http-transport",
	Purpose:   "lets the simulation answer the requests of every http.Transport",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		// A suite sets the first hook, and a main function the second.
		patch.Func("net/http/roundtrip.go", "Transport.RoundTrip").Prepend(`
			if vmreplayRoute != nil {
				if by := vmreplayRoute(t, req); by != nil {
					return by.RoundTrip(req)
				}
			}`),
		patch.Func("net/http/roundtrip.go", "Transport.RoundTrip").Prepend(`
			if vmreplayAnswer != nil {
				if by := vmreplayAnswer(req); by != nil {
					return by.RoundTrip(req)
				}
			}`),
	},
	Adds: added("net/http/vmreplay.go"),
}
