package kubelet

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A nodeImage is an image on a node. It stays after the pod that pulled it is gone.
type nodeImage struct{ node, image string }

// keepImages records that the node has the containers' images.
func (g *group) keepImages() {
	g.failedPulls = 0
	if len(g.w.k.o.Pods) == 0 {
		return // if the scenario defines no container behaviour, every image is always present
	}
	for _, c := range g.containers {
		g.w.k.images[nodeImage{g.w.pod.NodeName, c.image()}] = true
	}
}

// pull reports whether the image is present. If not, it schedules the pull or its failure.
func (g *group) pull() bool {
	takes, c := g.behaviour().Pull, g.containers[0]
	if takes == nil {
		return true
	}
	policy := corev1.PullPolicy(fakekit.String(c.spec, "imagePullPolicy"))
	present := g.w.k.images[nodeImage{g.w.pod.NodeName, c.image()}]
	switch {
	case present && (policy != corev1.PullAlways || *takes != Never):
		return true // pull policy Always contacts the registry but downloads no layers
	case policy == corev1.PullNever:
		if g.failedPulls == 0 {
			g.report(waitingState("ErrImageNeverPull", fmt.Sprintf("Container image %q is not present with pull policy of Never", c.image())))
		}
		g.retryPull() // check again later, since another pod may pull the image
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

// retryPull retries an image pull with the same back-off as for crashes, except that the first
// failure already has a delay.
func (g *group) retryPull() {
	g.failedPulls++
	delay := backoff(g.failedPulls + 1)
	g.timer("image back-off "+delay.String(), delay, g.launch)
}

// syncImages handles changes of container images in the pod spec.
func (w *worker) syncImages() {
	for _, g := range w.groups {
		for _, c := range g.containers {
			if now := c.in(w.pod); now.image() != c.image() {
				w.enableDetail()
				if g.stage != done {
					w.reported = w.generation() // the container's next status write will report this generation
				}
				g.split(c).replace(now)
			}
		}
	}
}

// enableDetail makes the kubelet report the waiting states of the pod's containers too (see
// worker.detailed).
func (w *worker) enableDetail() {
	unreported := !w.detailed && w.groups[0].runs == 0
	w.detailed = true
	if unreported {
		w.reportPending()
	}
}

// split moves a container into its own group, so that the others are unaffected.
func (g *group) split(c container) *group {
	if len(g.containers) == 1 {
		return g
	}
	g.containers = slices.DeleteFunc(slices.Clone(g.containers), func(o container) bool { return o.index == c.index })
	separate := *g
	separate.containers, separate.timers = []container{c}, nil
	g.w.groups = append(g.w.groups, &separate)
	return &separate
}

// replace changes a container's image. A running container is restarted regardless of
// restartPolicy, but an init container may finish first. The back-off is reset, since it belonged
// to the old image.
func (g *group) replace(c container) {
	if g.stage == running && c.role != initial {
		g.kill(g.w.grace(), g.restart) // called before the image changes, so that the old image's Behaviour decides how long stopping takes
	}
	g.containers, g.crashes, g.failedPulls = []container{c}, 0, 0
	switch g.stage {
	case starting:
		g.launch()
	case exited:
		g.exit(g.code) // set the exit timer again: after a split, it stayed with the original group
	}
}
