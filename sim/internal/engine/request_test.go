package engine_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// cannedServer takes each request for one with the same verb, and gives each the same response.
type cannedServer struct {
	server
	verb     string
	response engine.Response
}

func (s *cannedServer) Describe(*engine.Request) engine.RequestInfo {
	return engine.RequestInfo{Verb: s.verb, Kind: "Pod"}
}

func (s *cannedServer) Serve(*engine.Request) *engine.Response { return new(s.response) }

// stepFor returns the step of one request. It fails the test unless a second run has the same step.
func (s *cannedServer) stepFor(t *testing.T, path string) engine.Step {
	t.Helper()
	run := func() []engine.Step {
		e := engine.New(engine.Config{Server: s, End: time.Second})
		drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "a", path)}}, time.Second)
		return e.Trace().Steps
	}
	first := run()
	if want(t, "the second run", run(), first); len(first) != 1 {
		t.Fatalf("got the steps %v, want one", first)
	}
	return first[0]
}

func TestOnlyAListRecordsItsQuery(t *testing.T) {
	for _, test := range []struct{ verb, path, query string }{
		{"list", "/pods?labelSelector=tier%3Dweb&limit=500", "labelSelector=tier%3Dweb&limit=500"},
		{"list", "/pods", ""},
		{"get", "/pods/a?resourceVersion=0", ""},
		{"deletecollection", "/pods?labelSelector=tier%3Dweb", ""},
	} {
		s := &cannedServer{verb: test.verb, response: engine.Response{Status: http.StatusOK}}
		want(t, "the query of "+test.verb+" "+test.path, s.stepFor(t, test.path).Query, test.query)
	}
}

func TestOnlyAnInvalidObjectRecordsItsFields(t *testing.T) {
	const causes = `{"kind": "Status", "details": {"causes": [
		{"reason": "FieldValueRequired", "field": "spec.containers", "message": "Required value"},
		{"reason": "FieldValueInvalid", "field": "metadata.name", "message": "Invalid value"}]}}`
	for _, test := range []struct {
		name    string
		status  int
		body    string
		invalid map[string]string
	}{
		{"an invalid object", http.StatusUnprocessableEntity, causes, map[string]string{"spec.containers": "Required value", "metadata.name": "Invalid value"}},
		{"a failed test of a JSON patch", http.StatusUnprocessableEntity, `{"kind": "Status", "reason": "Invalid", "details": {}, "code": 422}`, nil},
		{"a body that is no Status", http.StatusUnprocessableEntity, "unprocessable", nil},
		{"a conflict of field managers", http.StatusConflict, causes, nil},
		{"an object with a field named details", http.StatusOK, causes, nil},
	} {
		s := &cannedServer{verb: "patch", response: engine.Response{Status: test.status, Body: []byte(test.body)}}
		want(t, "Invalid of "+test.name, s.stepFor(t, "/pods/a").Invalid, test.invalid)
	}
}
