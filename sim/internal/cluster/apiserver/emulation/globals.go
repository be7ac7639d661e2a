package emulation

import (
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/util/compatibility"
	"k8s.io/apiserver/pkg/util/feature"
	basecompatibility "k8s.io/component-base/compatibility"
	"k8s.io/component-base/featuregate"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

func init() {
	feature.DefaultFeatureGate = goroutineGates{feature.DefaultFeatureGate.(completeGates)}
	compatibility.DefaultComponentGlobalsRegistry = goroutineRegistry{compatibility.DefaultComponentGlobalsRegistry}
}

// completeGates has the interfaces to which Kubernetes' test helpers convert the default gates.
type completeGates interface {
	featuregate.MutableVersionedFeatureGate
	featuregate.MutableFeatureGateWithLogger
	featuregate.MutableVersionedFeatureGateWithLogger
}

// goroutineGates are the feature gates of the calling goroutine's release.
type goroutineGates struct{ completeGates }

// Enabled implements featuregate.FeatureGate.
func (g goroutineGates) Enabled(gate featuregate.Feature) bool {
	r := Current()
	if r.Version.IsNewest() || strings.Contains(r.newestGates, ","+string(gate)+",") {
		return g.completeGates.Enabled(gate)
	}
	return globalsOf(r.Version).gates.Enabled(gate)
}

// A goroutineRegistry has the effective version of the calling goroutine's release, which selects the libraries of CEL.
type goroutineRegistry struct {
	basecompatibility.ComponentGlobalsRegistry
}

// EffectiveVersionFor implements compatibility.ComponentGlobalsRegistry.
func (g goroutineRegistry) EffectiveVersionFor(component string) basecompatibility.EffectiveVersion {
	r := Current()
	if r.Version.IsNewest() || component != basecompatibility.DefaultKubeComponent {
		return g.ComponentGlobalsRegistry.EffectiveVersionFor(component)
	}
	return r.EffectiveVersion()
}

// EffectiveVersion returns the release in the form that admission plugins take.
func (r Release) EffectiveVersion() basecompatibility.EffectiveVersion {
	return globalsOf(r.Version).effective
}

// globals are what kube-apiserver's flag --emulated-version sets.
type globals struct {
	gates     featuregate.MutableVersionedFeatureGate
	effective basecompatibility.MutableEffectiveVersion
}

// globalsByVersion is filled on demand, because packages register their gates after this package's initialization.
var globalsByVersion sync.Map // kubeversion.Version -> *globals

func globalsOf(v kubeversion.Version) *globals {
	if known, ok := globalsByVersion.Load(v); ok {
		return known.(*globals)
	}
	emulated := version.MajorMinor(1, uint(v.Minor()))
	g := &globals{gates: feature.DefaultMutableFeatureGate.DeepCopyAndReset(), effective: compatibility.DefaultBuildEffectiveVersion()}
	if err := g.gates.SetEmulationVersion(emulated); err != nil {
		panic("emulation: the default feature gates of " + v.String() + " are invalid: " + err.Error())
	}
	g.effective.SetEmulationVersion(emulated)
	// A real server accepts the CEL of the release before its own. SetEmulationVersion would not go below the oldest version.
	g.effective.SetMinCompatibilityVersion(emulated.SubtractMinor(1))
	globalsByVersion.Store(v, g)
	return g
}
