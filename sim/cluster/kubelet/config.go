package kubelet

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A kubelet is not woken by a Secret or a ConfigMap that comes: it tries again (kubernetes.md#kubelet).
const envRetry = 10 * time.Second

var mountBackoff = standin.Backoff{First: 500 * time.Millisecond, Cap: 2*time.Minute + 2*time.Second}

// sources are the kinds that containers take their configuration from, with the fields that name one.
var sources = []struct{ kind, volume, env, envKey string }{
	{"ConfigMap", "configMap", "configMapRef", "configMapKeyRef"},
	{"Secret", "secret", "secretRef", "secretKeyRef"},
}

// mount gives the pod its volumes, and then its network. failed is how often that was tried in vain.
func (w *worker) mount(failed int) {
	why := w.missingVolume()
	if why == "" {
		w.addNetwork()
		return
	}
	w.setState(mounting)
	if failed == 0 {
		w.detailed = true
		w.buildGroups()
		w.reportPending()
	}
	w.timer("mount retry: "+why, mountBackoff.Delay(failed+1), func() { w.mount(failed + 1) })
}

// lacksVolume says why a volume cannot be mounted, or "". One that no container mounts is not looked at.
func (w *worker) missingVolume() (why string) {
	for _, volume := range standin.Items(w.pod.Content(), "spec", "volumes") {
		for _, part := range append(standin.Items(volume, "projected", "sources"), volume) {
			for _, s := range sources {
				if ref := standin.Map(part, s.volume); ref != nil {
					for _, c := range w.mounters(standin.String(volume, "name")) {
						why = cmp.Or(why, w.missingRef(c, s.kind, ref))
					}
				}
			}
		}
	}
	return why
}

func (w *worker) mounters(volume string) []container {
	return slices.DeleteFunc(containersOf(w.pod.Content()), func(c container) bool {
		return !slices.ContainsFunc(standin.Items(c.spec, "volumeMounts"), func(m map[string]any) bool { return m["name"] == volume })
	})
}

// configure has those containers wait whose environment cannot be made. It says whether any is left to start.
func (g *group) configure() bool {
	for _, c := range g.containers {
		why := g.w.missingEnv(c)
		if why == "" {
			continue
		}
		g.w.enableDetail()
		alone := g.split(c)
		if alone.missingEnv != why {
			alone.missingEnv = why
			alone.report(waitingState("CreateContainerConfigError", why))
		}
		alone.timer("retry: "+why, envRetry, alone.launch)
		if alone == g {
			return false
		}
	}
	g.missingEnv = ""
	return true
}

// lacksEnv says why the environment of a container cannot be made, or "".
func (w *worker) missingEnv(c container) (why string) {
	for _, from := range standin.Items(c.spec, "envFrom") {
		for _, s := range sources {
			why = cmp.Or(why, w.missingRef(c, s.kind, standin.Map(from, s.env)))
		}
	}
	for _, variable := range standin.Items(c.spec, "env") {
		for _, s := range sources {
			why = cmp.Or(why, w.missingRef(c, s.kind, standin.Map(variable, "valueFrom", s.envKey)))
		}
	}
	return why
}

// lacks says, as a kubelet does, what is missing of an object that a container refers to, or "".
func (w *worker) missingRef(c container, kind string, ref map[string]any) string {
	name := cmp.Or(standin.String(ref, "name"), standin.String(ref, "secretName"))
	if name == "" || standin.Bool(ref, "optional") || w.startsWithout(c, name) {
		return ""
	}
	o, err := w.k.API.Get(engine.Ref{Kind: kind, Namespace: w.pod.Ref.Namespace, Name: name})
	if err != nil {
		return fmt.Sprintf("%s %q not found", strings.ToLower(kind), name)
	}
	files := standin.Items(ref, "items")
	for _, item := range append(files, ref) {
		key := standin.String(item, "key")
		_, text := standin.Map(o.Content(), "data")[key]
		_, binary := standin.Map(o.Content(), "binaryData")[key]
		if has := text || binary && len(files) > 0; key != "" && !has {
			return fmt.Sprintf("couldn't find key %s in %s %s", key, kind, o.Ref().Key())
		}
	}
	return ""
}

func (w *worker) startsWithout(c container, name string) bool {
	return slices.ContainsFunc(behaviourFor(w.k.o.Pods, w.pod.Content(), c).StartWithout, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // a story with a wrong pattern is refused
		return matches
	})
}
