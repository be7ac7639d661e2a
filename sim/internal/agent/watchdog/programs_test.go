package watchdog

import (
	"os"
	"runtime"
	"slices"
	"testing"
	"time"
)

// A run waits for a started program while the program uses CPU, up to a bound.
func TestWatchdogWaitsForPrograms(t *testing.T) {
	tests := []struct {
		name     string
		share    time.Duration // the program's CPU usage, as a percentage of one CPU
		worksFor time.Duration
		want     time.Duration // real time until the watchdog abandons the run
		culprit  string
	}{
		{"ends after a while", 100, 30 * time.Second, 35 * time.Second, ""},
		{"works on a busy machine", 10, 300 * time.Second, 305 * time.Second, ""},
		{"never ends", 100, time.Hour, 126 * time.Second, "keygen"},
		{"hardly works", 1, time.Hour, 5 * time.Second, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			const tick = 100 * time.Millisecond
			// Earlier programs of the run have used an hour, which does not count.
			w, v, at := &fakeWatchable{started: ProgramUse{cpu: time.Hour, busiest: "keygen"}}, &watchState{}, time.Duration(0)
			for ; w.stuckCalls == 0 && at < time.Hour; at += tick {
				if at < test.worksFor {
					w.started.cpu += tick * test.share / 100
				}
				v.observe(w, tick)
			}
			if at != test.want || w.culprit != test.culprit {
				t.Errorf("it was abandoned after %v because of %q, want %v and %q", at, w.culprit, test.want, test.culprit)
			}
		})
	}
}

// The programs behind a supervisor count, and so do those that have ended. The process itself and strangers do not.
func TestProgramsBelow(t *testing.T) {
	var all []hostProcess
	for _, line := range []string{
		"10 (operator) S 1 0 0 0 0 0 0 0 0 0 9000 0 100 0 20",
		"5 (key) (gen) R 11 0 0 0 0 0 0 0 0 0 300 100 0 0 20",
		"11 (exe) S 10 0 0 0 0 0 0 0 0 0 1 0 150 49 20",
		"12 (stranger) R 1 0 0 0 0 0 0 0 0 0 7000 0 7000 0 20",
		"13 (cut",
	} {
		if p, ok := parseProcess(line); ok {
			all = append(all, p)
		}
	}
	if got, want := programsBelow(10, all), (ProgramUse{cpu: 7 * time.Second, busiest: "key) (gen"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	found := slices.ContainsFunc(hostProcesses(), func(p hostProcess) bool { return p.pid == os.Getpid() && p.parent == os.Getppid() })
	if found != (runtime.GOOS == "linux") {
		t.Errorf("this process is among the host's: %v", found)
	}
}

// A slowlyMeasuredProcess is idle, but each measurement of its programs costs it CPU time.
type slowlyMeasuredProcess struct {
	cpu     time.Duration
	isStuck bool
}

func (*slowlyMeasuredProcess) Progress() uint64 { return 0 }

func (p *slowlyMeasuredProcess) CPUUsed() time.Duration { return p.cpu }

func (p *slowlyMeasuredProcess) Programs() ProgramUse {
	p.cpu += 5 * time.Millisecond
	return ProgramUse{}
}

func (*slowlyMeasuredProcess) Limit() time.Duration { return 500 * time.Millisecond }

func (p *slowlyMeasuredProcess) Stuck(time.Duration, string) { p.isStuck = true }

func TestWatchdogIgnoresItsOwnCPUTime(t *testing.T) {
	var process slowlyMeasuredProcess
	var state watchState
	for range 5 {
		state.observe(&process, 100*time.Millisecond)
	}
	if !process.isStuck {
		t.Errorf("expected an idle process to be stuck after its limit, found that only %v have counted", state.waited)
	}
}
