package network

import (
	"fmt"
	"net"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A process that has lost its handlers gets the earlier calls again, so their state survives its crash.
func TestJournalRestoresHandlers(t *testing.T) {
	var stopCounters []func() error
	Handle("counter", func(any) func(net.Listener) {
		n := 0
		return func(l net.Listener) {
			defer l.Close()
			server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				n++
				fmt.Fprint(w, n)
			})}
			stopCounters = append(stopCounters, server.Close)
			server.Serve(l)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		var journal protocol.HandlerJournal
		process := &Handlers{}
		for i, crash := range []bool{false, false, true, false} {
			if crash {
				process = &Handlers{}
			}
			reply, err := journal.Send(func(l protocol.Letter) (*protocol.Letter, error) { return process.Post(&l) }, protocol.HandlerCall{Application: "counter", Method: "GET", URL: "http://counter/"})
			if err != nil || string(reply.Body) != fmt.Sprint(i+1) {
				t.Errorf("call %d: found %+v, %v", i+1, reply, err)
			}
		}
		for _, stop := range stopCounters {
			stop()
		}
	})
}
