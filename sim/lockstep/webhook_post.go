package lockstep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"syscall"
)

// A Caller is an Engine whose API server sends requests to the run's programs, as a real one calls
// their webhooks.
type Caller interface {
	Engine
	// Connect gives the engine the function that sends webhook requests. It is called before the
	// first call of Quiesced.
	Connect(Post)
}

// Post sends a request to the program that serves its URL and returns the response. An Engine calls
// it during Quiesced. Only that program runs, and virtual time stands still. If the response needs
// time to pass or needs the API server, Post returns ErrUnanswered.
type Post func(Letter) (*Letter, error)

// ErrUnanswered means that there is no response yet. Sending the same request later returns the
// response once it is ready.
var ErrUnanswered = errors.New("the program has not answered yet")

// ErrNobody means that no program of the run serves the URL.
var ErrNobody = errors.New("no program of the run serves it")

// ErrDown means that the program that serves the URL is not running.
var ErrDown = fmt.Errorf("dial tcp: %w", os.NewSyscallError("connect", syscall.ECONNREFUSED))

// A Letter is an HTTP request to a program of the run, or its response.
type Letter struct {
	Method, URL string // set if the Letter is a request
	Status      int    // the HTTP status, if the Letter is a response
	Header      map[string]string
	Body        []byte
	Failure     string // the error, if there is no response
	// Authorities is the PEM bundle of the CAs that the sender trusts. If it is empty, any
	// certificate is accepted.
	Authorities string
}

// replyOrFailure packs a response or an error into one Letter.
func replyOrFailure(answer *Letter, err error) *Letter {
	if err != nil {
		return &Letter{Failure: err.Error()}
	}
	return answer
}

// result is the inverse of replyOrFailure. It restores the sentinel errors that callers test for,
// which cross the pipe as their text.
func (l *Letter) result() (*Letter, error) {
	for _, known := range []error{ErrNobody, ErrUnanswered, ErrDown, context.DeadlineExceeded} {
		if l.Failure == known.Error() {
			return nil, known
		}
	}
	if l.Failure != "" {
		return nil, errors.New(l.Failure)
	}
	return l, nil
}

// post implements Post for the programs in this synctest bubble. The run loop's goroutine calls it.
func (r *run) post(request Letter) (*Letter, error) {
	r.unsent.sendDue()
	if request.Method == methodHandler {
		return r.mail.handlers.post(&request)
	}
	if request.Method == MethodFunc {
		return r.fakes.post(&request)
	}
	at, err := url.Parse(request.URL)
	if err != nil {
		return nil, err
	}
	if podNetwork == nil || podNetwork.servicePort(addressOf(at)) == "" {
		return nil, ErrNobody
	}
	r.procs.Lock()
	_, up := r.processes[podNetwork.env.Process()]
	r.procs.Unlock()
	if !up || isReplica() && podNetwork.listenerAt(podNetwork.servicePort(addressOf(at))) == nil {
		return nil, ErrDown
	}
	if request.Method == ToConnect {
		return &Letter{Status: http.StatusOK}, nil
	}
	r.mail.Client = podNetwork.clientFor(&request)
	key, id := r.mail.send(request)
	waitQuiescent()
	return r.mail.take(key, id)
}

// post implements Post for the programs of all peers, which are paused while the engine runs. Like
// a Service, it skips replicas that do not listen. It prefers the last replica, which is normally
// not the leader, because webhooks must work without the Lease.
func (c *coordinator) post(request Letter) (*Letter, error) {
	c.deciding.Store(false)
	defer c.deciding.Store(true)
	down := false
	for _, s := range slices.SortedStableFunc(slices.Values(c.peers), func(a, b *peer) int { return b.replica() - a.replica() }) {
		if s.closed {
			continue
		}
		switch answer, err := c.postTo(s, request); {
		case errors.Is(err, ErrDown) && s.replica() > 0:
			down = true
		case !errors.Is(err, ErrNobody):
			return answer, err
		}
	}
	if down || c.isDown() {
		return nil, ErrDown
	}
	return nil, ErrNobody
}

// isDown reports whether some Remote's child has exited and has not been restarted yet.
func (c *coordinator) isDown() bool {
	up := map[*Remote]bool{}
	for _, s := range c.peers {
		up[s.remote] = up[s.remote] || !s.closed
	}
	return slices.Contains(slices.Collect(maps.Values(up)), false)
}

func (c *coordinator) postTo(s *peer, request Letter) (*Letter, error) {
	if err := c.resume(s); err != nil {
		return nil, err
	}
	if s.clock < c.now { // first advance the peer's clock to the time of the request
		s.until = c.now
		if err := c.exchangeAll([]*peer{s}, func(*peer) *frame { return &frame{Turn: &Turn{Until: c.now}} }); err != nil {
			return nil, err
		}
	}
	if s.closed { // the child has exited while its clock advanced
		return nil, ErrDown
	}
	if err := s.send(&frame{Post: &request}); err != nil {
		return nil, err
	}
	c.awaited.Store(s)
	f, err := c.receive(s)
	switch {
	case err != nil:
		return nil, cmp.Or(s.handleExit(err, c.processesIn(s), c.now), err)
	case f.Post == nil:
		return nil, errProtocol
	}
	if s.next != unknownTimer {
		s.next = c.now // collect any API requests and log lines that the webhook call caused
	}
	return f.Post.result()
}
