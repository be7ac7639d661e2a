package kubelet

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// envRetry is the retry interval after a missing Secret or ConfigMap. The kubelet polls; it is not
// notified when the object appears.
const envRetry = 10 * time.Second

var mountBackoff = fakekit.Backoff{First: 500 * time.Millisecond, Cap: 2*time.Minute + 2*time.Second}

// sources lists the kinds from which containers read configuration, with the pod fields that refer
// to them.
var sources = []struct{ kind, volume, env, envKey string }{
	{"ConfigMap", "configMap", "configMapRef", "configMapKeyRef"},
	{"Secret", "secret", "secretRef", "secretKeyRef"},
}

// mount mounts the pod's volumes and then sets up its network. failed is the number of failed
// attempts so far.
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

// missingVolume returns why a volume cannot be mounted, or "". It ignores volumes that no container
// mounts.
func (w *worker) missingVolume() (why string) {
	for _, volume := range fakekit.Items(w.pod.Content(), "spec", "volumes") {
		for _, part := range append(fakekit.Items(volume, "projected", "sources"), volume) {
			for _, s := range sources {
				if ref := fakekit.Map(part, s.volume); ref != nil {
					for _, c := range w.mounters(fakekit.String(volume, "name")) {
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
		return !slices.ContainsFunc(fakekit.Items(c.spec, "volumeMounts"), func(m map[string]any) bool { return m["name"] == volume })
	})
}

// configure puts containers whose environment variables cannot be resolved into a waiting state. It
// reports whether the group has containers left to start.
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

// missingEnv returns why a container's environment variables cannot be resolved, or "".
func (w *worker) missingEnv(c container) (why string) {
	for _, from := range fakekit.Items(c.spec, "envFrom") {
		for _, s := range sources {
			why = cmp.Or(why, w.missingRef(c, s.kind, fakekit.Map(from, s.env)))
		}
	}
	for _, variable := range fakekit.Items(c.spec, "env") {
		for _, s := range sources {
			why = cmp.Or(why, w.missingRef(c, s.kind, fakekit.Map(variable, "valueFrom", s.envKey)))
		}
	}
	return why
}

// missingRef returns the kubelet's message for a missing object or key that a container refers to,
// or "".
func (w *worker) missingRef(c container, kind string, ref map[string]any) string {
	name := cmp.Or(fakekit.String(ref, "name"), fakekit.String(ref, "secretName"))
	if name == "" || fakekit.Bool(ref, "optional") || w.startsWithout(c, name) {
		return ""
	}
	o, err := w.k.API.Get(engine.Ref{Kind: kind, Namespace: w.pod.Ref.Namespace, Name: name})
	if err != nil {
		return fmt.Sprintf("%s %q not found", strings.ToLower(kind), name)
	}
	files := fakekit.Items(ref, "items")
	for _, item := range append(files, ref) {
		key := fakekit.String(item, "key")
		_, text := fakekit.Map(o.Content(), "data")[key]
		_, binary := fakekit.Map(o.Content(), "binaryData")[key]
		if has := text || binary && len(files) > 0; key != "" && !has {
			return fmt.Sprintf("couldn't find key %s in %s %s", key, kind, o.Ref().Key())
		}
	}
	return ""
}

func (w *worker) startsWithout(c container, name string) bool {
	return slices.ContainsFunc(behaviourFor(w.k.o.Pods, w.pod.Content(), c).StartWithout, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // patterns are validated when the scenario is loaded
		return matches
	})
}
