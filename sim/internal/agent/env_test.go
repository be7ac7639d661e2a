package agent_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// A recordingHost is a Host that records its calls, without virtual time or an engine.
type recordingHost struct{ log []string }

func (o *recordingHost) Transport() http.RoundTripper { return o }

func (o *recordingHost) RoundTrip(req *http.Request) (*http.Response, error) {
	o.log = append(o.log, req.Method+" "+req.URL.Path)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func (o *recordingHost) Call(_ context.Context, system, op string, args []string) ([]byte, error) {
	o.log = append(o.log, system+" "+op+" "+strings.Join(args, ","))
	return []byte("answer"), nil
}

func (o *recordingHost) Note(source, op, key, text string) {
	o.log = append(o.log, strings.Join([]string{source, op, key, text}, " "))
}

// An Env works the same with any Host.
func TestEnvOutsideOfABubble(t *testing.T) {
	host := &recordingHost{}
	env := agent.NewEnv("controller", []string{"-v"}, true, host)
	program := func(ctx context.Context, env *agent.Env) error {
		env.Note("queue", "add", "default/x", "")
		if _, err := env.Call(ctx, "registry", "list", "a", "b"); err != nil {
			return err
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+env.Process()+".invalid/"+env.Args()[0], nil)
		if err != nil {
			return err
		}
		resp, err := env.Transport().RoundTrip(req)
		if err != nil {
			return err
		}
		return resp.Body.Close()
	}
	if !env.Restarted() {
		t.Error("Restarted is false, want true")
	}
	if err := program(t.Context(), env); err != nil {
		t.Fatal(err)
	}
	want := []string{"queue add default/x ", "registry list a,b", "GET /-v"}
	if diff := cmp.Diff(want, host.log); diff != "" {
		t.Errorf("the calls of the host differ (-want +found):\n%s", diff)
	}
}
