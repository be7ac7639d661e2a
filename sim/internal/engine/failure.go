package engine

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
)

// goneFrame returns the watch event that makes a client relist.
func goneFrame() []byte {
	_, status := apifault.Refusal(http.StatusGone, "", "")
	return slices.Concat([]byte(`{"type":"ERROR","object":`), status, []byte("}\n"))
}

// breakStream closes a watch from the server's side, with a 410 Gone event if tooLate is set.
func (e *Engine) breakStream(id uint64, tooLate bool, fromJSON func([]byte) []byte) {
	if tooLate {
		frame := goneFrame()
		if fromJSON != nil { // the stream is in protobuf
			frame = fromJSON(frame)
		}
		e.out = append(e.out, protocol.Action{Kind: protocol.Send, ID: id, Body: frame})
	}
	e.out = append(e.out, protocol.Action{Kind: protocol.End, ID: id})
	e.forget(id)
}
