package setup

import (
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// missingCRDs collects the CRDs of other projects that a run lacks: files in the operator's
// dependencies, or else CRDs derived from Go types.
type missingCRDs struct {
	source  *scenariofiles.PlannedRun
	files   []string
	derived []map[string]any
}

// find returns the file with the CRD of a kind, or "". It records the file, or else a CRD derived from the Go type.
func (m *missingCRDs) find(kind schema.GroupResource) string {
	file := m.source.Definition(kind)
	if file != "" {
		m.files = append(m.files, file)
	} else if derived := m.source.Declared(kind); derived != nil {
		m.derived = append(m.derived, derived)
	}
	return file
}

// findingCRD serializes the searches for CRDs in the operator's source.
var findingCRD sync.Mutex

// definition implements simulator.Options.Definition. Concurrent runs may call it.
func (m *missingCRDs) definition(kind schema.GroupResource) string {
	findingCRD.Lock()
	defer findingCRD.Unlock()
	return m.find(kind)
}

// MissingIn returns what the run of a Loaded has lacked: the files with the CRDs, and the CRDs derived from Go types.
// requested are further kinds that the run has requested, but that the cluster does not serve.
func MissingIn(r loop.CaseResult, requested []schema.GroupResource) (files []string, derived []map[string]any) {
	m, ok := r.Digest.(*missingCRDs)
	if !ok {
		return nil, nil
	}
	for _, kind := range requested {
		m.definition(kind)
	}
	return m.files, m.derived
}
