package sim

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/crlog"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// patient is how many times somebody looks who may wait in vain.
const patient = 3

// awaited are the kinds for which processes look again and again. They ask discovery for a whole
// group: which kind it is about, only their log says.
func awaited(notes []engine.Note) (all []schema.GroupVersionResource) {
	type look struct {
		process string
		of      schema.GroupVersionKind
	}
	times, last := map[look]int{}, map[look]time.Duration{}
	for i := range notes {
		n := &notes[i]
		if n.Source != lockstep.SourceLog || !crlog.AwaitsCRD(n.Text) {
			continue
		}
		kind, found := crlog.MissingKind(n.Text)
		if !found {
			continue
		}
		l := look{n.Process, kind}
		if times[l] > 0 && n.At < last[l]+time.Second {
			continue
		}
		last[l] = n.At
		if times[l]++; times[l] == patient {
			plural, _ := meta.UnsafeGuessKindToResource(l.of)
			all = append(all, plural)
		}
	}
	return all
}
