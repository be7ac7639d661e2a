package migration

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
)

// world runs a controller in a synctest bubble against an in-memory API server. Times are measured
// from when the controller first became idle.
type world struct {
	t         *testing.T
	variant   Variant
	api       *api
	transport *interceptor
	ovn       *fakeOVN
	start     time.Time
	end       context.CancelFunc
	ended     chan error

	mu       sync.Mutex
	attempts []string // one "queue key time" entry per attempt
	logs     []string
}

// inWorld runs scenario in a synctest bubble with a controller of variant v. The objects exist
// before the controller starts.
func inWorld(t *testing.T, v Variant, scenario func(*world), objects ...runtime.Object) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		server := newAPI(t, nil)
		w := &world{t: t, api: server, transport: newInterceptor(server.Transport()), ovn: newFakeOVN(nil), start: time.Now()}
		w.put(newMachine("vm"), newMachine("other"))
		w.put(objects...)
		w.run(v)
		scenario(w)
		w.stop()
		time.Sleep(time.Second) // let requests in flight finish
	})
}

// run starts a controller. Any previous controller must have been stopped.
func (w *world) run(v Variant) {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.t.Context())
	w.variant, w.end, w.ended = v, cancel, make(chan error)
	c, err := New(&rest.Config{Host: "http://cluster", Transport: w.transport, QPS: -1}, w.ovn, Options{
		Variant:  v,
		Logger:   funcr.NewJSON(w.logged, funcr.Options{}),
		NewQueue: func(name string) workqueue.TypedRateLimitingInterface[string] { return w.record(name) },
	})
	if err != nil {
		w.t.Fatal(err)
	}
	go func() { w.ended <- c.Run(ctx) }()
	synctest.Wait()
}

func (w *world) stop() {
	w.t.Helper()
	w.end()
	if err := <-w.ended; err != nil {
		w.t.Errorf("Run returned %v, want nil", err)
	}
}

// put creates or replaces objects. It waits for the controller to become idle after each one,
// because simultaneous events would arrive in random order.
func (w *world) put(objects ...runtime.Object) {
	for _, obj := range objects {
		w.api.put(obj)
		synctest.Wait()
	}
}

func (w *world) remove(objects ...runtime.Object) {
	for _, obj := range objects {
		w.api.remove(obj)
		synctest.Wait()
	}
}

// sleepUntil advances virtual time to at, measured from the start of the test.
func (w *world) sleepUntil(at time.Duration) {
	time.Sleep(at - time.Since(w.start))
	synctest.Wait()
}

// wantOptions checks the options of the VM's port, given as "requested-chassis
// activation-strategy".
func (w *world) wantOptions(want string) {
	w.t.Helper()
	if got := w.ovn.options(); got != want {
		w.t.Errorf("%v: the port has options %q, want %q", time.Since(w.start), got, want)
	}
}

func (w *world) wantWrites(want ...string) {
	w.t.Helper()
	if got := w.ovn.written(); !slices.Equal(got, want) {
		w.t.Errorf("%v: ports were written %q, want %q", time.Since(w.start), got, want)
	}
}

func (w *world) logged(line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logs = append(w.logs, messageOf(line))
}

// attemptsAt returns the times at which a worker took key from the queue.
func (w *world) attemptsAt(queue, key string) []time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	var times []time.Duration
	for _, attempt := range w.attempts {
		at, err := time.ParseDuration(attempt[strings.LastIndexByte(attempt, ' ')+1:])
		if err != nil {
			w.t.Fatal(err)
		}
		if strings.HasPrefix(attempt, queue+" "+key+" ") {
			times = append(times, at)
		}
	}
	return times
}

// record returns a default queue that records each key taken from it.
func (w *world) record(name string) workqueue.TypedRateLimitingInterface[string] {
	return &recordedQueue{defaultQueue(name), name, w}
}

type recordedQueue struct {
	workqueue.TypedRateLimitingInterface[string]
	name  string
	world *world
}

func (q *recordedQueue) Get() (string, bool) {
	key, shutdown := q.TypedRateLimitingInterface.Get()
	if !shutdown {
		q.world.mu.Lock()
		defer q.world.mu.Unlock()
		q.world.attempts = append(q.world.attempts, fmt.Sprint(q.name, " ", key, " ", time.Since(q.world.start)))
	}
	return key, shutdown
}

// messageOf extracts the message, and any error, from a JSON log line.
func messageOf(line string) string {
	var fields struct{ Msg, Error string }
	if err := json.Unmarshal([]byte(line), &fields); err != nil {
		return line
	}
	if fields.Error != "" {
		return fields.Msg + ": " + fields.Error
	}
	return fields.Msg
}

// interceptor is a transport between the controller and the API server. It can hold back watch
// events and run test code in the middle of a handler.
type interceptor struct {
	next http.RoundTripper
	// delay, if set, returns the latency of a request or watch event.
	delay func(name string) time.Duration

	mu       sync.Mutex
	requests []string
	hooks    map[string]func()        // by request name: a function to run once before the request is sent
	held     map[string]chan struct{} // resources whose watch events are withheld; each channel is closed on release
}

func newInterceptor(next http.RoundTripper) *interceptor {
	return &interceptor{next: next, hooks: map[string]func(){}, held: map[string]chan struct{}{}}
}

func (l *interceptor) RoundTrip(req *http.Request) (*http.Response, error) {
	name := req.Method + " " + req.URL.Path
	watching := req.URL.Query().Get("watch") != ""
	if watching {
		name = "WATCH " + req.URL.Path
	}
	l.mu.Lock()
	l.requests = append(l.requests, name)
	hook := l.hooks[name]
	delete(l.hooks, name)
	l.mu.Unlock()
	if hook != nil {
		hook()
	}
	if l.delay != nil {
		time.Sleep(l.delay(name))
	}
	resp, err := l.next.RoundTrip(req)
	if err == nil && watching {
		resp.Body = &heldBody{resp.Body, l, req.URL.Path[strings.LastIndexByte(req.URL.Path, '/')+1:], req.Context()}
	}
	return resp, err
}

func (l *interceptor) sent() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.requests)
}

// before runs act once, before the next request of that name.
func (l *interceptor) before(request string, act func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hooks[request] = act
}

// hold withholds the resource's watch events from the controller until release is called.
func (l *interceptor) hold(resource string) (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	gate := make(chan struct{})
	l.held[resource] = gate
	return func() {
		l.mu.Lock()
		delete(l.held, resource)
		l.mu.Unlock()
		close(gate)
		synctest.Wait()
	}
}

type heldBody struct {
	readCloser
	transport *interceptor
	resource  string
	ctx       context.Context
}

type readCloser = interface {
	Read([]byte) (int, error)
	Close() error
}

func (b *heldBody) Read(p []byte) (int, error) {
	n, err := b.readCloser.Read(p)
	if b.transport.delay != nil {
		time.Sleep(b.transport.delay("EVENT " + b.resource))
	}
	b.transport.mu.Lock()
	gate := b.transport.held[b.resource]
	b.transport.mu.Unlock()
	if gate != nil {
		select {
		case <-gate:
		case <-b.ctx.Done():
		}
	}
	return n, err
}
