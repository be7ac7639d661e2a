package journal

import "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"

// A Remarker tells the host about something that may explain a difference from go test.
type Remarker interface {
	Remark(kind wire.RemarkKind, subject string)
}
