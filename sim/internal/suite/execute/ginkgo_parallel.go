package execute

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// RunnerProtocol is the variable that makes the ginkgo command and its processes talk HTTP, which a runner can forward.
const RunnerProtocol = "GINKGO_PARALLEL_PROTOCOL=HTTP"

// A runner connects one process of ginkgo -p to the ginkgo command, which collects the reports. It is the only way out of
// the simulation's network.
type runner struct {
	address string
	client  *http.Client
	// next is the index of this process's next group of specs. The command would give each group to the process that asks
	// first, and the runs would not repeat, so the processes take turns instead.
	next, processes int
	// counter is the command's first answer at counterPath, or nil. That answer has the format of the command's version.
	// A newer command withholds it until all processes have begun, and refuses it if their specs differ.
	counter *engine.Response
}

// runnerOf returns nil unless the arguments are those of one of several processes.
func runnerOf(args suite.Args) *runner {
	p := args.GinkgoProcess()
	if p == nil {
		return nil
	}
	return &runner{address: p.Address, client: &http.Client{Transport: &http.Transport{}}, next: p.Index, processes: p.Total}
}

// leaveAllToFirst gives all specs to the first process. It must precede that process's first spec.
func (r *runner) leaveAllToFirst() {
	r.processes = 1
	if r.next > 0 {
		r.next = math.MaxInt32
	}
}

const (
	// counterPath is where a process asks for its next group of specs.
	counterPath = "/counter"
	// specReportPath is where a process posts the report of a spec.
	specReportPath = "/did-run"
)

// maxWait is how long await may take, because the engine's watchdog allows no long call.
const maxWait = 500 * time.Millisecond

var errNotReady = errors.New("another process is not ready")

// await waits in real time until the command has an answer for a path. It gives up after maxWait.
func (r *runner) await(path string) error {
	if path == counterPath && r.counter != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), maxWait)
	defer cancel()
	for {
		response := r.forward(ctx, &engine.Request{Method: http.MethodGet, Path: path})
		switch {
		case ctx.Err() != nil:
			return errNotReady
		case response.Status == http.StatusTooEarly:
			time.Sleep(10 * time.Millisecond)
		case path == counterPath:
			r.counter = response
			return nil
		default:
			return nil
		}
	}
}

func (r *runner) serve(request *engine.Request) *engine.Response {
	switch {
	case request.Host != r.address:
		return &engine.Response{Refused: true}
	case request.Path == counterPath && r.counter != nil:
		return r.nextGroup()
	case request.Path == specReportPath:
		request = markedAsParallel(*request)
	}
	return r.forward(context.Background(), request)
}

// markedAsParallel adds a field to the report of a spec. Ginkgo's default protocol sends that field, but its JSON does not in
// older versions. Without the field, the command takes the spec's output for printed already, and never shows it.
func markedAsParallel(request engine.Request) *engine.Request {
	request.Body = bytes.Replace(request.Body, []byte("{"), []byte(`{"RunningInParallel":true,`), 1)
	return &request
}

// nextGroup returns the command's answer with this process's next index.
func (r *runner) nextGroup() *engine.Response {
	response := *r.counter
	if response.Status != http.StatusOK {
		return &response
	}
	format := "%d"
	if bytes.HasPrefix(response.Body, []byte("{")) { // an older Ginkgo
		format = `{"Index":%d}`
	}
	response.Body = fmt.Appendf(nil, format, r.next)
	r.next += r.processes
	return &response
}

// forward returns the command's response, or a refusal if there is none.
func (r *runner) forward(ctx context.Context, request *engine.Request) *engine.Response {
	refusal := &engine.Response{Refused: true}
	forwarded, err := http.NewRequestWithContext(ctx, request.Method, "http://"+r.address+request.Path, bytes.NewReader(request.Body))
	if err != nil {
		return refusal
	}
	answer, err := r.client.Do(forwarded)
	if err != nil {
		return refusal
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return refusal
	}
	return &engine.Response{Status: answer.StatusCode, Body: body}
}
