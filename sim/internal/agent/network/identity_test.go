package network

import (
	"net/http"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

func TestIsDelegated(t *testing.T) {
	defer func(before *Network) { podNetwork = before }(podNetwork)
	podNetwork = &Network{}
	for _, test := range []struct {
		header http.Header
		want   bool
	}{
		{http.Header{}, false},
		{http.Header{"Authorization": {"Bearer " + protocol.Token}}, false},
		{http.Header{"Authorization": {"Bearer other"}}, true},
		{http.Header{"Authorization": {"Bearer " + protocol.Token}, "Impersonate-User": {"tenant"}}, true},
	} {
		if got := IsDelegated(&http.Request{Header: test.header}); got != test.want {
			t.Errorf("%v: got %t, want %t", test.header, got, test.want)
		}
	}
}
