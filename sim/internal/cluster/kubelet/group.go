package kubelet

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A stage is the lifecycle state of a group of containers.
type stage int

const (
	queued   stage = iota // waiting for an init container
	starting              // waiting for back-off, the image or the runtime
	running
	terminating // these containers got SIGTERM while the pod keeps running
	exited      // the containers exited, but the kubelet has not noticed yet
	done        // the containers exited and will not be restarted
)

// A group is a set of a pod's containers that change state together. Most pods have one group, so
// the number of steps in a run does not grow with the number of containers.
type group struct {
	w *worker
	// containers is replaced rather than modified, because pending writes read it.
	containers  []container
	stage       stage
	timers      []func()      // functions that cancel the timers of the current lifecycle state
	runs        int           // how many times the containers have been started
	began       time.Duration // time of the last start
	code        int           // last exit code
	crashes     int           // consecutive exits soon after a start; determines the restart back-off
	failedPulls int           // consecutive failed image pulls
	missingEnv  string        // the last reported reason why environment variables cannot be resolved
	passed      bool          // this init container no longer blocks the next container
	held        bool          // a Behaviour keeps the running containers from ever becoming ready
}

func (g *group) role() role  { return g.containers[0].role }
func (g *group) alive() bool { return g.stage == running || g.stage == terminating }

// setStage moves the containers to a lifecycle state and cancels the timers of the previous one.
func (g *group) setStage(s stage) {
	g.stage = s
	g.cancel()
	if !g.w.runs() {
		g.w.endWait()
	}
}

func (g *group) cancel() {
	for _, cancel := range g.timers {
		cancel()
	}
	g.timers = nil
}

// timer schedules a delayed simulation step. Its name in the trace starts with "containers" or the
// container's name.
func (g *group) timer(what string, delay time.Duration, run func()) {
	prefix := "containers "
	if g.w.detailed && len(g.containers) == 1 {
		prefix = "container " + g.containers[0].name() + " "
	}
	g.wait(prefix+what, delay, run)
}

func (g *group) wait(detail string, delay time.Duration, run func()) {
	g.timers = append(g.timers, g.w.k.Timer(g.w.pod.Ref, detail, delay, run))
}

// launch pulls the containers' images and starts them.
func (g *group) launch() {
	g.setStage(starting)
	if g.pull() {
		g.create()
	}
}

func (g *group) create() {
	g.keepImages()
	if g.configure() {
		g.timer("started", g.w.k.o.StartLatency, g.started)
	}
}

func (g *group) started() {
	w := g.w
	first := g.role() == regular && !w.runs()
	g.setStage(running)
	if first && w.k.programs != nil {
		w.k.programs.Started(w.pod)
	}
	g.runs, g.began = g.runs+1, w.k.Gate.Elapsed()
	is := g.behaviour()
	h := g.health(is)
	g.held = is.Ready != nil && *is.Ready == Never && h.started != Never
	if h.started == 0 && g.role() == sidecar {
		g.unblockNext()
	}
	g.reportRunning(h.started == 0, h.ready == 0)
	g.scheduleProbes(h)
	if exit := g.plannedExit(is); exit != nil {
		g.timer("end", exit.After, func() {
			g.exit(exit.Code)
			if g.role() == regular && !w.runs() {
				w.notifyExit(!w.failed())
			}
		})
	}
}

// adopt takes over containers that this kubelet did not start.
func (g *group) adopt() {
	g.stage, g.passed = running, true
	g.keepImages()
	if g.role() == initial {
		g.stage = done
		return
	}
	for i, c := range g.containers {
		restarts, _ := fakekit.Int(c.status(g.w.pod.Content()), "restartCount")
		g.containers[i].priorRestarts = restarts
	}
	g.runs, g.began = 1, g.w.k.Gate.Elapsed()
	if ill := g.behaviour().Unhealthy; ill != nil {
		var h health
		h.failAfterStart(g.containers[0], ill)
		g.scheduleProbes(h)
	}
}
