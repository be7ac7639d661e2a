package guest

import (
	"fmt"
	"os"
	"runtime/pprof"
)

// An outside runs functions outside the bubble, in real time. It must be created there too.
type outside struct {
	jobs    chan func()
	done    chan struct{}
	samples *sampler
}

// newOutside also drives a sampler, so that the suite has the same number of goroutines with and without one.
func newOutside(samples *sampler) *outside {
	o := &outside{make(chan func(), 64), make(chan struct{}), samples}
	go func() {
		for {
			select {
			case job := <-o.jobs:
				go job()
			case <-samples.due:
				samples.take()
			}
		}
	}()
	return o
}

// begin starts a job and does not wait for it.
func (o *outside) begin(job func()) { o.jobs <- job }

// do waits for a job. Other goroutines of the bubble run meanwhile, but virtual time stands still.
func (o *outside) do(job func()) {
	o.begin(func() {
		job()
		o.done <- struct{}{}
	})
	<-o.done
}

// startProfile does the work of -test.cpuprofile, whose writer would keep the bubble from becoming quiescent.
func startProfile(path string) (stop func(), _ error) {
	if path == "" {
		return func() {}, nil
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, fmt.Errorf("-cpuprofile: %w", err)
	}
	return pprof.StopCPUProfile, pprof.StartCPUProfile(file)
}
