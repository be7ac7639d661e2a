package machine

import (
	"fmt"
	"os"
	"runtime/pprof"
)

// An Outside runs functions outside the bubble, in real time. It must be created there too.
type Outside struct {
	jobs chan func()
	done chan struct{}
}

// NewOutside also drives a sampler, so that the suite has the same number of goroutines with and without one.
func NewOutside(samples *Sampler) *Outside {
	o := &Outside{make(chan func(), 64), make(chan struct{})}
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
func (o *Outside) begin(job func()) { o.jobs <- job }

// Do waits for a job. Other goroutines of the bubble run meanwhile, but virtual time stands still.
func (o *Outside) Do(job func()) {
	o.begin(func() {
		job()
		o.done <- struct{}{}
	})
	<-o.done
}

// StartProfile does the work of -test.cpuprofile, whose writer would keep the bubble from becoming quiescent.
func StartProfile(path string) (stop func(), _ error) {
	if path == "" {
		return func() {}, nil
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, fmt.Errorf("-cpuprofile: %w", err)
	}
	return pprof.StopCPUProfile, pprof.StartCPUProfile(file)
}
