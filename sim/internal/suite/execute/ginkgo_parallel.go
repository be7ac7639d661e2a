package execute

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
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

// counterPath is where a process asks for its next group of specs.
const counterPath = "/counter"

// await waits in real time until the command has an answer for a path. It gives up after half a second, because the engine's
// watchdog allows no long call.
func (r *runner) await(path string) error {
	if path == counterPath {
		return nil
	}
	for range 50 {
		if r.serve(&engine.Request{Host: r.address, Method: http.MethodGet, Path: path}).Status != http.StatusTooEarly {
			return nil
		}
		time.Sleep(10 * time.Millisecond)
	}
	return errors.New("another process is not ready")
}

func (r *runner) serve(request *engine.Request) *engine.Response {
	switch {
	case request.Host != r.address:
		return &engine.Response{Refused: true}
	case request.Path == counterPath:
		index := r.next
		r.next += r.processes
		return &engine.Response{Status: http.StatusOK, Body: fmt.Appendf(nil, `{"Index":%d}`, index)}
	}
	response, err := r.forward(request)
	if err != nil {
		return &engine.Response{Refused: true}
	}
	return response
}

func (r *runner) forward(request *engine.Request) (*engine.Response, error) {
	forwarded, err := http.NewRequest(request.Method, "http://"+r.address+request.Path, bytes.NewReader(request.Body))
	if err != nil {
		return nil, err
	}
	answer, err := r.client.Do(forwarded)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return &engine.Response{Status: answer.StatusCode, Body: body}, err
}
