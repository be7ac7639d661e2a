package kubelet

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A stage is where containers are between two starts.
type stage int

const (
	queued   stage = iota // behind an init container
	starting              // they wait for their back-off, their image or the runtime
	running
	terminating // they alone have got SIGTERM
	exited      // the kubelet has not noticed yet
	done        // they are not started again
)

// A group is containers of a pod that do everything at the same time. Most pods are one
// group, so that the steps of a run do not grow with their containers.
type group struct {
	w *worker
	// containers are replaced and not edited, as writes that are under way read them.
	containers  []container
	stage       stage
	timers      []func()      // cancel what the present stage waits for
	runs        int           // how often they were started
	began       time.Duration // when last
	code        int           // with which they ended last
	crashes     int           // ends that were followed by the next soon
	failedPulls int           // in a row
	missingEnv  string        // what was reported as missing for their environment
	passed      bool          // of an init container: the next need not wait for it
}

func (g *group) role() role  { return g.containers[0].role }
func (g *group) alive() bool { return g.stage == running || g.stage == terminating }

// to enters a stage; what the stage before waited for no longer happens.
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

// timer is a step of the containers, whose name begins with theirs.
func (g *group) timer(what string, delay time.Duration, run func()) {
	who := "containers "
	if g.w.detailed && len(g.containers) == 1 {
		who = "container " + g.containers[0].name() + " "
	}
	g.wait(who+what, delay, run)
}

func (g *group) wait(detail string, delay time.Duration, run func()) {
	g.timers = append(g.timers, g.w.k.Timer(g.w.pod.Ref, detail, delay, run))
}

// launch gets the containers' images and starts them.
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
	if h.started == 0 && g.role() == sidecar {
		g.unblockNext()
	}
	g.reportRunning(h.started == 0, h.ready == 0)
	g.scheduleProbes(h)
	if exit := g.plannedExit(is); exit != nil {
		g.timer("end", exit.After, func() { g.exit(exit.Code) })
	}
}

// adopt takes over containers that were started by somebody else.
func (g *group) adopt() {
	g.stage, g.passed = running, true
	g.keepImages()
	if g.role() == initial {
		g.stage = done
		return
	}
	for i, c := range g.containers {
		restarts, _ := standin.Int(c.status(g.w.pod.Content()), "restartCount")
		g.containers[i].priorRestarts = restarts
	}
	g.runs, g.began = 1, g.w.k.Gate.Elapsed()
	if ill := g.behaviour().Unhealthy; ill != nil {
		var h health
		h.failAfterStart(g.containers[0], ill)
		g.scheduleProbes(h)
	}
}
