package setup

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// reached returns how many statements of the operator's reconcile code a run executed. r may be nil.
func (s *OperatorUnderTest) reached(r *run.Result) int {
	if r == nil || len(r.Blocks) == 0 {
		return 0
	}
	return s.Code().Reached(r.Blocks)
}

// Ready reports whether a sample became ready in a run. If the sample's status does not tell, the sample counts as ready
// when the operator has acted on it and its workloads are ready. run may be nil.
func (s *OperatorUnderTest) Ready(sample *discover.Sample, run *engine.Trace) bool {
	return run != nil && s.Readiness(sample, run).State.Exercised()
}

// Readiness returns how far the operator got with a sample. The schema and the source code tell what
// its own phases mean.
func (s *OperatorUnderTest) Readiness(sample *discover.Sample, run *engine.Trace) coverage.Readiness {
	found := diagnose.Readiness(sample, run)
	if found.State == coverage.Unreported {
		siblings := func(field, value string) []string {
			return slices.Concat(synthesis.StatusEnum(s.Operator.CRDs, sample.GroupVersionKind().GroupKind(), field), s.Code().DeclaredWith(value))
		}
		if why := diagnose.UnreachedPhase(sample, run, siblings); why != "" {
			return coverage.Readiness{State: coverage.NeverReady, Evidence: why}
		}
	}
	return found
}

// Code returns the source code of the operator and its companions. If the code cannot be read, Code warns and
// returns an empty program.
func (s *OperatorUnderTest) Code() *coverage.Codebase {
	var packages []string
	for _, p := range s.Programs("") {
		packages = append(packages, p.Package)
	}
	if s.code == nil || !slices.Equal(s.packages, packages) {
		sources, err := s.readSources()
		if err != nil && !s.Scope.Interrupted() {
			s.Log.Notifyf(render.Warning, "statements are not counted, because the source code cannot be read: %v", err)
		}
		s.code, s.packages = coverage.Load(sources), packages
	}
	return s.code
}

func (s *OperatorUnderTest) readSources() (sources []coverage.SourceFile, _ error) {
	listed := map[string]bool{}
	for _, p := range s.Programs("") {
		if listed[p.Package] {
			continue
		}
		listed[p.Package] = true
		t := checkout.Tree{Dir: s.Operator.Dir, Package: p.Package, Flags: p.Flags, Progress: s.Progress}
		if s.Tree != nil {
			t.ModFile = s.Tree.Tree.ModFile
		}
		files, err := scenariofiles.ReadSources(s.Module(), t)
		if err != nil {
			return nil, err
		}
		sources = append(sources, files...)
	}
	return sources, nil
}
