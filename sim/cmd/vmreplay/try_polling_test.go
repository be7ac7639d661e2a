package main

import "testing"

// expiringToken polls the Widgets every second. Its renewal of a token, which is due after an hour, panics.
const expiringToken = `package main

import (
	"net/http"
	"time"
)

var tokens map[string]time.Time

func poll() {
	expiry := time.After(time.Hour)
	for {
		select {
		case now := <-expiry:
			tokens["shop"] = now
		case <-time.After(time.Second):
			_ = ask(http.MethodGet, "/apis/operator.example/v1/widgets", nil, nil)
		}
	}
}
`

func TestTryFindsAnHourlyBugBesideAPoll(t *testing.T) {
	r := newPlainRepository(t, "")
	for _, field := range []string{"color", "schedule", "shop"} { // the histories of these fields would come first
		r.replace(crdFile, "                "+field+": {type: string}\n", "")
	}
	r.write("cmd/poll.go", expiringToken)
	r.replace("cmd/main.go", "\to.elect()\n", "\to.elect()\n\tgo poll()\n")
	out := r.try(onlyCreation+" --histories 14 --out "+t.TempDir(), exitFailed, "assignment to entry in nil map", "1 h pass", "1 new finding")
	shell(t, lineAfter(t, out, replayLabel)+" --repeat 2", exitFailed)
}
