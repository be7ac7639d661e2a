package ahead

import (
	"slices"
	"sync/atomic"
	"testing"
)

func TestWorkersDoEachJobAtMostOnce(t *testing.T) {
	var w Workers
	var done [4]atomic.Int32
	running, proceed := make(chan int, len(done)), make(chan struct{})
	var jobs []*Job
	for i := range done {
		jobs = append(jobs, NewJob(func() {
			running <- i
			<-proceed
			done[i].Add(1)
		}))
	}
	w.Queue(2, jobs)
	if first := []int{<-running, <-running}; slices.Max(first) != 1 {
		t.Errorf("two workers began with the jobs %v, want the first two", first)
	}
	w.Queue(2, jobs[:3])
	close(proceed)
	for _, j := range jobs[:3] {
		j.Finish()
	}
	w.Stop()
	for i, want := range []int32{1, 1, 1, 0} {
		if got := done[i].Load(); got != want {
			t.Errorf("job %d was done %d times, want %d", i, got, want)
		}
	}
}
