package engine

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// reasons maps HTTP statuses to their metav1.StatusReason.
var reasons = map[int]string{
	http.StatusBadRequest:          "BadRequest",
	http.StatusUnauthorized:        "Unauthorized",
	http.StatusForbidden:           "Forbidden",
	http.StatusNotFound:            "NotFound",
	http.StatusConflict:            "Conflict",
	http.StatusGone:                "Expired",
	http.StatusUnprocessableEntity: "Invalid",
	http.StatusTooManyRequests:     "TooManyRequests",
	http.StatusInternalServerError: "InternalError",
	http.StatusServiceUnavailable:  "ServiceUnavailable",
	http.StatusGatewayTimeout:      "Timeout",
}

// injectedStatus returns the metav1.Status body of a generic injected failure.
func injectedStatus(status int, info RequestInfo) []byte {
	details := map[string]any{"kind": info.Kind, "name": info.Name}
	if status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
		details["retryAfterSeconds"] = 1
	}
	return encodeStatus(status, http.StatusText(status), details)
}

// encodeStatus returns the metav1.Status body of an injected failure.
func encodeStatus(status int, message string, details map[string]any) []byte {
	body, err := json.Marshal(map[string]any{
		"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Failure",
		"message": "injected: " + message, "reason": reasons[status], "code": status, "details": details,
	})
	if err != nil {
		panic("engine: a Status of plain values cannot be encoded: " + err.Error())
	}
	return body
}

// goneFrame returns the watch event that makes a client relist.
func goneFrame() []byte {
	return slices.Concat([]byte(`{"type":"ERROR","object":`), injectedStatus(http.StatusGone, RequestInfo{}), []byte("}\n"))
}

// breakStream closes a watch from the server's side, with a 410 Gone event if tooLate is set.
func (e *Engine) breakStream(id uint64, tooLate bool, fromJSON func([]byte) []byte) {
	if tooLate {
		frame := goneFrame()
		if fromJSON != nil { // the stream is in protobuf
			frame = fromJSON(frame)
		}
		e.out = append(e.out, lockstep.Action{Kind: lockstep.Send, ID: id, Body: frame})
	}
	e.out = append(e.out, lockstep.Action{Kind: lockstep.End, ID: id})
	e.forget(id)
}
