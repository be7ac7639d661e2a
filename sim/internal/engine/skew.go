package engine

import (
	"bytes"
	"maps"
	"net/http"
	"regexp"
	"time"
)

// A skew is how far a process's clock is ahead, and the fault that set it.
type skew struct {
	ahead time.Duration
	fault *faultState
}

// skewRequest shifts the timestamps in a request by its sender's clock skew.
func (e *Engine) skewRequest(r *Request) {
	clock, wrong := e.clocks[r.Process]
	if !wrong || len(r.Body) == 0 {
		return
	}
	if r.Header["Content-Type"] != "" && (r.Method == http.MethodPost || r.Method == http.MethodPut) {
		body, err := e.cfg.Server.JSON(r)
		if err != nil {
			return // the server will reject the body too
		}
		r.Header, r.Body = maps.Clone(r.Header), body
		r.Header["Content-Type"] = "application/json"
	}
	r.Body = e.shift(clock.fault, r.Body, clock.ahead)
}

// skewResponse shifts the timestamps that a process receives in the opposite direction, so that it
// reads back its own timestamps unchanged. For a body in protobuf, asJSON and fromJSON convert it.
func (e *Engine) skewResponse(process string, body []byte, asJSON func() []byte, fromJSON func([]byte) []byte) []byte {
	clock, wrong := e.clocks[process]
	switch {
	case !wrong:
		return body
	case asJSON != nil:
		return fromJSON(e.shift(clock.fault, asJSON(), -clock.ahead))
	}
	return e.shift(clock.fault, body, -clock.ahead)
}

// shift moves the timestamps in a document, and marks the fault as applied if there were any.
func (e *Engine) shift(f *faultState, body []byte, by time.Duration) []byte {
	out := shiftTimes(body, by)
	if !f.applied && !bytes.Equal(out, body) {
		e.markApplied(f, e.now)
	}
	return out
}

// timestamp matches a JSON string in the format of metav1.Time or metav1.MicroTime.
var timestamp = regexp.MustCompile(`"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)"`)

// shiftTimes moves every timestamp in a JSON document, keeping its precision.
func shiftTimes(body []byte, by time.Duration) []byte {
	return timestamp.ReplaceAllFunc(body, func(text []byte) []byte {
		at, err := time.Parse(`"`+time.RFC3339Nano+`"`, string(text))
		if err != nil {
			return text // not a valid date, such as month 13
		}
		layout := time.RFC3339
		if dot := bytes.IndexByte(text, '.'); dot >= 0 {
			digits := bytes.IndexAny(text[dot:], "Z+-") - 1
			layout = "2006-01-02T15:04:05." + "000000000000000000000000000000"[:digits] + "Z07:00"
		}
		return []byte(at.Add(by).Format(`"` + layout + `"`))
	})
}
