package apifault

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOnlyAnOverloadAsksForARetry(t *testing.T) {
	for status, want := range map[int]bool{409: false, 429: true, 500: false, 503: true} {
		header, body := Refusal(status, "Pod", "web")
		inHeader := header["Retry-After"] == "1"
		inBody := strings.Contains(string(body), `"retryAfterSeconds":1`)
		if inHeader != want || inBody != want {
			t.Errorf("%d: want a retry to be %v, got %v and %s", status, want, header, body)
		}
	}
}

func TestFramesEndCleanlyOnlyBetweenEvents(t *testing.T) {
	for isProtobuf, frame := range map[bool]string{false: `{"type":"ADDED"}` + "\n", true: "\x00\x00\x00\x03abc"} {
		for rest, want := range map[string]error{"": io.EOF, frame[:2]: io.ErrUnexpectedEOF, frame[:5]: io.ErrUnexpectedEOF} {
			next := Frames(strings.NewReader(frame+frame+rest), isProtobuf)
			for range 2 {
				got, err := next()
				if err != nil || string(got) != frame {
					t.Fatalf("want %q, got %q and %v", frame, got, err)
				}
			}
			if _, err := next(); !errors.Is(err, want) {
				t.Errorf("at %q: want %v, got %v", rest, want, err)
			}
		}
	}
}

// touchAfter calls Touch on an object that another client changes after each of the first reads.
func touchAfter(t *testing.T, changes int, path string) (int64, error) {
	version := 1
	mux := http.NewServeMux()
	mux.HandleFunc("GET /pod", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"metadata":{"resourceVersion":"%d"}}`, version)
		version = min(version+1, changes+1)
	})
	mux.HandleFunc("POST /v3/kv/range", func(w http.ResponseWriter, r *http.Request) {
		query, _ := io.ReadAll(r.Body)
		if strings.Contains(string(query), fmt.Sprintf(`"max_mod_revision":"%d","min_mod_revision":"%[1]d"`, version)) {
			io.WriteString(w, `{"kvs":[{"key":"cG9k"}]}`)
		} else {
			io.WriteString(w, `{}`)
		}
	})
	mux.HandleFunc("POST /v3/kv/put", func(w http.ResponseWriter, r *http.Request) {
		const want = `{"ignore_lease":true,"ignore_value":true,"key":"cG9k"}`
		got, _ := io.ReadAll(r.Body)
		if string(got) != want {
			t.Errorf("want the put %s, got %s", want, got)
		}
		fmt.Fprintf(w, `{"header":{"revision":"%d"}}`, version+1)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	return Touch(t.Context(), server.URL, func() (*http.Response, error) { return server.Client().Get(server.URL + path) })
}

func TestTouch(t *testing.T) {
	for _, c := range []struct {
		changes int
		path    string
		want    string
	}{
		{0, "/pod", "2 <nil>"},
		{2, "/pod", "4 <nil>"},
		{touchAttempts, "/pod", "0 expected a key in etcd with the object's resourceVersion, found none"},
		{0, "/missing", "0 reading the object: expected 200 OK, found 404 Not Found"},
	} {
		got := fmt.Sprint(touchAfter(t, c.changes, c.path))
		if got != c.want {
			t.Errorf("%s after %d changes: want %q, got %q", c.path, c.changes, c.want, got)
		}
	}
}
