package network

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync/atomic"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A webhook is called once, however often the write is retried, and the response carries the UID of
// the last attempt.
func TestMail(t *testing.T) {
	var calls atomic.Int32
	tried := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		body, _ := io.ReadAll(r.Body)
		<-tried
		fmt.Fprintf(w, `{"response":{"uid":"%s"}}`, regexp.MustCompile(`uid":"([^"]*)`).FindSubmatch(body)[1])
	}))
	defer server.Close()
	mail := Mail{Client: server.Client()}
	request := func(attempt int) (string, error) {
		review := fmt.Appendf(nil, `{"request":{"uid":"%d","object":{"metadata":{"name":"a","creationTimestamp":"00:0%d"}}}}`, attempt, attempt)
		answer, err := mail.Post(protocol.Letter{Method: http.MethodPost, URL: server.URL, Body: review})
		if err != nil {
			return "", err
		}
		return string(answer.Body), nil
	}
	for attempt := range 3 {
		if _, err := request(attempt); !errors.Is(err, protocol.ErrUnanswered) {
			t.Fatalf("attempt %d: want no answer yet, got %v", attempt, err)
		}
	}
	close(tried)
	for _, p := range mail.sent {
		p.answer <- <-p.answer // wait for the response and leave it in place
	}
	answer, err := request(7)
	if want := `{"response":{"uid":"7"}}`; answer != want || err != nil || calls.Load() != 1 {
		t.Errorf("want %s after one call, got %s, %v after %d", want, answer, err, calls.Load())
	}
}

// A response that is not collected in time expires, and the same request is then sent again.
func TestMailExpires(t *testing.T) {
	var calls atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, calls.Add(1)) }))
	defer server.Close()
	mail := Mail{Client: server.Client()}
	request := protocol.Letter{Method: http.MethodGet, URL: server.URL}
	mail.send(request)
	for _, p := range mail.sent {
		p.answer <- <-p.answer // wait for the first call to finish before the second starts
		p.lastAttempt = p.lastAttempt.Add(-pendingExpiry)
	}
	mail.send(request)
	for _, p := range mail.sent {
		p.answer <- <-p.answer // wait for the response
	}
	if answer, err := mail.take(requestKey(&request)); err != nil || calls.Load() != 2 {
		t.Errorf("want a second call, got %v, %v after %d", answer, err, calls.Load())
	}
}

func TestRequestKeyIgnoresOnlyVolatileFields(t *testing.T) {
	keyFor := func(volatile, image string) string {
		const review = `{"request":{"uid":%[1]q,"name":"web-%[1]s","creationTimestamp":%[1]q,"time":%[1]q,"image":%[2]q}}`
		key, _ := requestKey(&protocol.Letter{Body: fmt.Appendf(nil, review, volatile, image)})
		return key
	}
	first := keyFor("bcdfg", "nginx")
	if again := keyFor("x2456", "nginx"); again != first {
		t.Errorf("expected the key %q for another attempt, found %q", first, again)
	}
	if keyFor("bcdfg", "redis") == first {
		t.Errorf("expected another key for another object, found %q for both", first)
	}
}
