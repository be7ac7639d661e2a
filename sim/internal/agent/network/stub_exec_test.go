package network

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
)

// A fixedResponse answers every request with the same status and text.
type fixedResponse struct {
	status int
	text   string
}

func (o fixedResponse) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: o.status, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(o.text))}, nil
}

// Clients get a command's output and exit code over both WebSocket and SPDY.
func TestExec(t *testing.T) {
	for name, by := range map[string]func(*rest.Config, string) (remotecommand.Executor, error){
		"websocket": func(c *rest.Config, url string) (remotecommand.Executor, error) {
			return remotecommand.NewWebSocketExecutor(c, http.MethodGet, url)
		},
		"spdy": func(c *rest.Config, to string) (remotecommand.Executor, error) {
			at, err := http.NewRequest(http.MethodPost, to, nil)
			if err != nil {
				return nil, err
			}
			return remotecommand.NewSPDYExecutor(c, http.MethodPost, at.URL)
		},
	} {
		ask := func(o fixedResponse) (stdout, stderr string, err error) {
			s := httptest.NewServer(forwardingHandler{o})
			defer s.Close()
			c, err := by(&rest.Config{Host: s.URL}, s.URL+"/exec?stdin=true&stdout=true&stderr=true&command=ls")
			if err != nil {
				t.Fatal(err)
			}
			var out, errors bytes.Buffer
			err = c.StreamWithContext(t.Context(), remotecommand.StreamOptions{Stdin: strings.NewReader("input"), Stdout: &out, Stderr: &errors})
			return out.String(), errors.String(), err
		}
		t.Run(name, func(t *testing.T) {
			long := strings.Repeat("x", 100_000)
			if out, said, err := ask(fixedResponse{200, `{"stdout": "` + long + `", "stderr": "old"}`}); out != long || said != "old" || err != nil {
				t.Errorf("want the output, found %d bytes, %q and %v", len(out), said, err)
			}
			_, _, err := ask(fixedResponse{200, `{"exitCode": 3}`})
			if code := (exec.CodeExitError{}); !errors.As(err, &code) || code.Code != 3 {
				t.Errorf("want exit code 3, found %v", err)
			}
			const refusal = `{"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": "nothing answers ls", "code": 501}`
			if _, _, err := ask(fixedResponse{501, refusal}); err == nil || !strings.Contains(err.Error(), "nothing answers ls") {
				t.Errorf("want the reason of a refusal, found %v", err)
			}
		})
	}
}
