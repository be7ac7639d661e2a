package execute

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestProcessesTakeTurnsInTheFormatOfTheCommand(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{http.StatusOK, `{"Index":0}`, `200 {"Index":1}, 200 {"Index":4}`},
		{http.StatusOK, "0\n", "200 1, 200 4"},
		{http.StatusConflict, "", "409 , 409 "},
	} {
		command := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		defer command.Close()
		r := runnerOf(suite.Args{"-ginkgo.parallel.process=2", "-ginkgo.parallel.total=3", "-ginkgo.parallel.host=" + command.URL})
		next := func() string {
			for r.await(counterPath) != nil { // as the test binary does
			}
			response := r.serve(&engine.Request{Host: r.address, Method: http.MethodGet, Path: counterPath})
			return fmt.Sprintf("%d %s", response.Status, response.Body)
		}
		if got := next() + ", " + next(); got != c.want {
			t.Errorf("expected %q, found %q", c.want, got)
		}
	}
}
