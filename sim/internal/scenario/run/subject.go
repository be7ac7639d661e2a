package run

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A RunnableController is a controller that scenarios can run.
type RunnableController struct {
	// Type is the controller's name in scenarios.
	Type string
	// Variants names the sets of patches that the controller can run with. The first is unpatched.
	Variants []string
	// About holds a short description of each variant.
	About map[string]string
	// Skeleton is the template for a new scenario. If it is nil, the template uses built-in kinds.
	Skeleton *Skeleton
	// Run runs one process of the controller until ctx is cancelled.
	Run func(ctx context.Context, env *agent.Env, variant string) error
}

// A Skeleton is a minimal scenario for a controller: one event, and one check of its effect.
type Skeleton struct {
	Process  string // the controller's process name
	Fixtures []string
	Event    string // one timeline event, as lines of YAML
	Seen     string // an expression that becomes true soon after the event
}

// TypeTree is the type of a controller that package checkout builds from its own source tree.
const TypeTree = scenario.TypeTree
