package machine

import (
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname noDescriptorHook internal/poll.vmreplayNoDescriptor
var noDescriptorHook func(operation string)

//go:linkname noRecordsHook net.vmreplayNoRecords
var noRecordsHook func(name string)

// badAssertionHook is called before a type assertion panics, with the package of the value's type and the asserted type.
//
//go:linkname badAssertionHook runtime.vmreplayOnBadAssertion
var badAssertionHook func(foundPackage, asserted string)

// simulatorPackages begins the path of each of vmreplay's packages in a test binary.
const simulatorPackages = "vmreplay/"

// installLacks remarks the uses of the standard library that work under go test, and not in a suite.
func installLacks(h journal.Remarker) {
	noDescriptorHook = func(operation string) { h.Remark(wire.NoDescriptor, operation) }
	noRecordsHook = func(name string) { h.Remark(wire.NoNetwork, name) }
	badAssertionHook = func(foundPackage, asserted string) {
		if strings.HasPrefix(foundPackage, simulatorPackages) && strings.HasPrefix(asserted, "*net.") {
			h.Remark(wire.ConnType, asserted)
		}
	}
}
