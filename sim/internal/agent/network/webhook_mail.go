package network

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// Mail sends HTTP requests, such as webhook calls, for an Engine without blocking. Its Post method
// has the function type Post. Only Client must be set.
type Mail struct {
	Client *http.Client
	sent   map[string]*pendingRequest // pending requests, by requestKey
}

// A pendingRequest is a request whose response has not been collected.
type pendingRequest struct {
	id          []byte
	answer      chan *protocol.Letter
	lastAttempt time.Time // when the engine last asked for the response
}

// pendingExpiry is how long after the last attempt a response is discarded as possibly stale. An
// engine retries every second.
const pendingExpiry = 3 * time.Second

var (
	// volatileFields matches what differs between two attempts of the same request: timestamps,
	// UIDs and generated name suffixes. Each pattern begins with a literal, to which package regexp
	// can skip. One pattern with alternatives would be several times slower.
	volatileFields = []*regexp.Regexp{
		regexp.MustCompile(`"uid":"[^"]*"`),
		regexp.MustCompile(`"creationTimestamp":"[^"]*"`),
		regexp.MustCompile(`"time":"[^"]*"`),
		regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{5}"`),
	}
	// reviewUID matches the UID of an admission or conversion review, which the response must
	// repeat.
	reviewUID = regexp.MustCompile(`"request":\{"uid":"([^"]*)"`)
)

// requestKey returns a key that is equal for all attempts of a request, and this attempt's review
// UID.
func requestKey(request *protocol.Letter) (key string, id []byte) {
	if found := reviewUID.FindSubmatch(request.Body); found != nil {
		id = found[1]
	}
	stable := request.Body
	for _, field := range volatileFields {
		stable = field.ReplaceAllLiteral(stable, nil)
	}
	return request.Method + " " + request.URL + "\n" + string(stable), id
}

// Post sends the request unless it is already pending. It returns the response, or ErrUnanswered if
// there is none yet.
func (m *Mail) Post(request protocol.Letter) (*protocol.Letter, error) {
	return m.take(m.send(request))
}

// send starts the request unless an equal one is pending.
func (m *Mail) send(request protocol.Letter) (key string, id []byte) {
	key, id = requestKey(&request)
	if p := m.sent[key]; p != nil && time.Since(p.lastAttempt) < pendingExpiry {
		p.lastAttempt = time.Now()
		return key, id
	}
	if m.sent == nil {
		m.sent = map[string]*pendingRequest{}
	}
	client, answer := m.Client, make(chan *protocol.Letter, 1)
	m.sent[key] = &pendingRequest{id, answer, time.Now()}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout(request.URL))
		defer cancel()
		answer <- protocol.ReplyOrFailure(roundTrip(ctx, client, &request))
	}()
	return key, id
}

// take returns the response to a pending request, or ErrUnanswered.
func (m *Mail) take(key string, id []byte) (*protocol.Letter, error) {
	first := m.sent[key]
	select {
	case a := <-first.answer:
		delete(m.sent, key)
		answer, err := a.Result()
		if err == nil && len(id) > 0 && len(first.id) > 0 {
			answer.Body = bytes.ReplaceAll(answer.Body, first.id, id)
		}
		return answer, err
	default:
		return nil, protocol.ErrUnanswered
	}
}

// requestTimeout returns the URL's timeout parameter, or 10 seconds.
func requestTimeout(to string) time.Duration {
	if at, err := url.Parse(to); err == nil {
		if d, err := time.ParseDuration(at.Query().Get("timeout")); err == nil && d > 0 {
			return d
		}
	}
	return 10 * time.Second
}

func roundTrip(ctx context.Context, client *http.Client, request *protocol.Letter) (*protocol.Letter, error) {
	req, err := http.NewRequestWithContext(ctx, request.Method, request.URL, bytes.NewReader(request.Body))
	if err != nil {
		return nil, err
	}
	for name, value := range request.Header {
		req.Header[http.CanonicalHeaderKey(name)] = strings.Split(value, "\n") // a repeated field has one value in each line
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, errors.Unwrap(err) // the caller adds the URL
	}
	defer resp.Body.Close()
	answer := &protocol.Letter{Status: resp.StatusCode, Header: map[string]string{}}
	for name := range resp.Header {
		answer.Header[name] = resp.Header.Get(name)
	}
	answer.Body, err = io.ReadAll(resp.Body)
	return answer, err
}

// Deliver is like Post for the servers of this process's pod. It waits until all goroutines are blocked, so only the run
// loop's goroutine may call it. isUp reports whether a process is running.
func (m *Mail) Deliver(request protocol.Letter, isUp func(process string) bool) (*protocol.Letter, error) {
	at, err := url.Parse(request.URL)
	if err != nil {
		return nil, err
	}
	if podNetwork == nil || podNetwork.servicePort(addressOf(at)) == "" {
		return nil, protocol.ErrNobody
	}
	if !isUp(podNetwork.env.Process()) || self.IsReplica() && podNetwork.listenerAt(podNetwork.servicePort(addressOf(at))) == nil {
		return nil, protocol.ErrDown
	}
	if request.Method == protocol.ToConnect {
		return &protocol.Letter{Status: http.StatusOK}, nil
	}
	m.Client = podNetwork.clientFor(&request)
	key, id := m.send(request)
	filewatch.WaitQuiescent()
	return m.take(key, id)
}
