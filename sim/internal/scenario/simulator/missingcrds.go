package simulator

import (
	"fmt"
	"net/http"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// missingKindReports is how many "no matches for kind" log lines, at least a second apart, show
// that a process is waiting for a CRD.
const missingKindReports = 3

// awaitedKinds returns the resources whose CRDs the processes keep waiting for, according to their
// logs.
func awaitedKinds(notes []engine.Note) (all []schema.GroupVersionResource) {
	type look struct {
		process string
		of      schema.GroupVersionKind
	}
	times, last := map[look]int{}, map[look]time.Duration{}
	for i := range notes {
		n := &notes[i]
		if n.Source != protocol.SourceLog || !run.AwaitsCRD(n.Text) {
			continue
		}
		kind, found := run.MissingKind(n.Text)
		if !found {
			continue
		}
		l := look{n.Process, kind}
		if times[l] > 0 && n.At < last[l]+time.Second {
			continue
		}
		last[l] = n.At
		times[l]++
		if times[l] == missingKindReports {
			plural, _ := meta.UnsafeGuessKindToResource(l.of)
			all = append(all, plural)
		}
	}
	return all
}

// unserved returns the message of the unserved check: the requested kinds that the cluster lacks,
// with the fix, and the informers that never synced. Without this check, a controller that is stuck
// waiting for its caches would pass, because it does nothing wrong.
func (w *SimulatedCluster) unserved(find func(schema.GroupResource) string) string {
	var lines []string
	if server, ok := w.API.(interface {
		Unserved() []schema.GroupVersionResource
	}); ok {
		for _, of := range awaitedKinds(w.Engine.Trace().Notes) { // request the kind, so that the server records it as missing unless it exists by now
			w.API.Serve(&engine.Request{Method: http.MethodGet, Path: path.Join("/apis", of.Group, of.Version, of.Resource) + "?resourceVersion=0"})
		}
		for _, of := range server.Unserved() {
			lines = append(lines, w.missing(of, find))
		}
	}
	return strings.Join(append(lines, neverSynced(w.Engine.Trace().Steps)...), "\n")
}

func (w *SimulatedCluster) missing(of schema.GroupVersionResource, find func(schema.GroupResource) string) string {
	name := of.GroupResource().String()
	if !strings.Contains(of.Group, ".") { // the group of a CRD has a dot
		return fmt.Sprintf("a process requests %s of version %s, which Kubernetes does not have", name, of.Version)
	}
	text := fmt.Sprintf("a process requests %s of version %s, but the cluster has no such CRD: in the scenario, add under given", name, of.Version)
	file := ""
	if find != nil {
		file = find(of.GroupResource())
	}
	if file == "" {
		return fmt.Sprintf("%s\n  crds: [FILE] # with the CustomResourceDefinition %s", text, name)
	}
	return fmt.Sprintf("%s\n  crds: [%s]", text, run.SeenFrom(filepath.Dir(w.Scenario.Pos.File), file))
}

// neverSynced describes the informers that listed or watched more than once and were rejected every
// time.
func neverSynced(steps []engine.Step) []string {
	type informer struct{ process, kind string }
	refusals := map[informer][]string{}
	synced := map[informer]bool{}
	for i := range steps {
		s := &steps[i]
		if s.Point.Verb != "list" && s.Point.Verb != "watch" || s.Point.Kind == "" {
			continue
		}
		of := informer{s.Point.Process, s.Point.Kind}
		if isPermanent(s) {
			refusals[of] = append(refusals[of], s.Outcome)
		} else {
			synced[of] = true
		}
	}
	var lines []string
	for of, outcomes := range refusals {
		if !synced[of] && len(outcomes) > 1 {
			lines = append(lines, fmt.Sprintf("the informer of %s for %s never syncs: the API server rejected all %d lists and watches with %s", of.process, of.kind, len(outcomes), outcomes[0]))
		}
	}
	slices.Sort(lines)
	return lines
}

// isPermanent reports whether a request failed with a client error that a retry will not fix. The 41x
// statuses (410 Gone) and 429 are transient.
func isPermanent(s *engine.Step) bool {
	status := s.Status()
	return s.Class() == engine.ClassClientError && status/10 != 41 && status != http.StatusTooManyRequests
}
