package stubs

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// replacedFunctions serves the calls of the operator's functions that the user has replaced with fakes. A fake runs
// in the operator's process, but its state is kept here.
type replacedFunctions struct {
	stubs *ScenarioStubs
	state protocol.FakeState
	// pods caches the JSON list of all pods. It is nil after a pod has changed.
	pods []byte
	// failure says why a fake is broken, or is "". A broken fake ends the run without a verdict.
	failure string
}

func newReplacedFunctions(all *ScenarioStubs) *replacedFunctions {
	f := &replacedFunctions{stubs: all}
	all.api.Observe(func(c engine.Change) {
		if c.Ref.Kind == fakekit.KindPod {
			f.pods = nil
		}
	})
	return f
}

// ServeExternal answers a request that is not for the API server.
func (s *ScenarioStubs) ServeExternal(r *engine.Request) *engine.Response {
	if r.Method == protocol.MethodFunc || r.Method == protocol.MethodFuncNoError {
		return s.functions.serve(r)
	}
	return s.systems.serve(r)
}

func (f *replacedFunctions) serve(r *engine.Request) *engine.Response {
	if f.stubs.post == nil || f.failure != "" {
		return &engine.Response{Refused: true}
	}
	answer, err := f.state.Call(f.stubs.post, r.Header, f.listPods)
	switch {
	case err == nil:
		return &engine.Response{Status: answer.Status, Body: answer.Body}
	case !errors.Is(err, protocol.ErrNobody) && !errors.Is(err, protocol.ErrDown): // otherwise the caller has given up
		problem, _, _ := strings.Cut(err.Error(), "\n\n") // the stacks of all goroutines follow if the fake loops
		f.failure = fmt.Sprintf("the fake of %s is broken, which says nothing about the operator: %s", r.Host, problem)
	}
	return &engine.Response{Refused: true}
}

func (f *replacedFunctions) listPods() []byte {
	if f.pods == nil {
		var all [][]byte
		for _, pod := range f.stubs.state.List(fakekit.KindPod, "") {
			all = append(all, pod.JSON())
		}
		f.pods = slices.Concat([]byte("["), bytes.Join(all, []byte(",")), []byte("]"))
	}
	return f.pods
}
