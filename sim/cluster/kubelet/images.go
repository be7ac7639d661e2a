package kubelet

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A nodeImage is an image on a node, where it outlives the pod that asked for it.
type nodeImage struct{ node, image string }

// keepImages notes that the node has the images of the containers.
func (g *group) keepImages() {
	g.failedPulls = 0
	if len(g.w.k.o.Pods) == 0 {
		return // every image is there at once
	}
	for _, c := range g.containers {
		g.w.k.images[nodeImage{g.w.pod.NodeName, c.image()}] = true
	}
}

// pull says whether the image is there. If not, it sees to what follows.
func (g *group) pull() bool {
	takes, c := g.behaviour().Pull, g.containers[0]
	if takes == nil {
		return true
	}
	policy := corev1.PullPolicy(standin.String(c.spec, "imagePullPolicy"))
	present := g.w.k.images[nodeImage{g.w.pod.NodeName, c.image()}]
	switch {
	case present && (policy != corev1.PullAlways || *takes != Never):
		return true // Always needs the registry's answer, but no layers
	case policy == corev1.PullNever:
		if g.failedPulls == 0 {
			g.report(waitingState("ErrImageNeverPull", fmt.Sprintf("Container image %q is not present with pull policy of Never", c.image())))
		}
		g.retryPull() // another pod may bring it
	case *takes == Never:
		g.timer("failed to pull its image", g.w.k.o.StartLatency, g.pullFailed)
	default:
		g.timer("pulled its image", *takes, g.create)
	}
	return false
}

func (g *group) pullFailed() {
	image := g.containers[0].image()
	g.report(waitingState("ErrImagePull", fmt.Sprintf("failed to pull image %q: not found", image)))
	g.timer("waits for its image", relist, func() {
		g.report(waitingState("ImagePullBackOff", fmt.Sprintf("Back-off pulling image %q", image)))
	})
	g.retryPull()
}

// retryPull waits as after crashes, but from the first failure on.
func (g *group) retryPull() {
	g.failedPulls++
	delay := backoff(g.failedPulls + 1)
	g.timer("image back-off "+delay.String(), delay, g.launch)
}

// syncImages follows images that were changed in the pod.
func (w *worker) syncImages() {
	for _, g := range w.groups {
		for _, c := range g.containers {
			if now := c.in(w.pod); now.image() != c.image() {
				w.enableDetail()
				g.split(c).replace(now)
			}
		}
	}
}

// detail has a pod reported in detail from now on.
func (w *worker) enableDetail() {
	unreported := !w.detailed && w.groups[0].runs == 0
	w.detailed = true
	if unreported {
		w.reportPending()
	}
}

// single takes a container out of its group, so that the others go on undisturbed.
func (g *group) split(c container) *group {
	if len(g.containers) == 1 {
		return g
	}
	g.containers = slices.DeleteFunc(slices.Clone(g.containers), func(o container) bool { return o.index == c.index })
	alone := *g
	alone.containers, alone.timers = []container{c}, nil
	g.w.groups = append(g.w.groups, &alone)
	return &alone
}

// replace gives a container another image. One that runs is started again whatever the
// restartPolicy is, but an init container may finish; the back-off was the old image's.
func (g *group) replace(c container) {
	if g.stage == running && c.role != initial {
		g.kill(g.w.grace(), g.restart) // it stops as the old image does
	}
	g.containers, g.crashes, g.failedPulls = []container{c}, 0, 0
	switch g.stage {
	case starting:
		g.launch()
	case exited:
		g.exit(g.code) // it may have left its timer with the others
	}
}
