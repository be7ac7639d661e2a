package diagnose

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// AddStubs adds a stub with an empty response to o.Stubs for each external request that had no
// stub, and returns the entries of advice that it applied. It replaces o.Stubs with a new map, so
// the caller can restore the previous one.
func AddStubs(o *discover.Operator, advice []run.Advice) (followed []run.Advice) {
	all := discover.StubEntries{}
	maps.Copy(all, o.Stubs)
	for _, a := range advice {
		if key, entry := a.Stub(); key != "" {
			all[key], followed = slices.Concat(all[key], []any{entry}), append(followed, a)
		}
	}
	o.Stubs = all
	return followed
}

// MaxHostStubs limits the stubs that ExtendStubs adds. Without a limit, an operator that sends a
// new request in every run would get new stubs forever.
const MaxHostStubs = 100

// ExtendStubs is like AddStubs, but only for further requests to hosts that have a stub already. It
// reports whether it added any.
func ExtendStubs(o *discover.Operator, advice []run.Advice) bool {
	stubs := o.Stubs["systems"]
	return len(stubs) <= MaxHostStubs && len(AddStubs(o, slices.DeleteFunc(slices.Clone(advice), func(a run.Advice) bool {
		return a.Kind != run.UnansweredHost || !slices.ContainsFunc(stubs, func(stub any) bool {
			fields, _ := stub.(map[string]any)
			for name, value := range a.Target() {
				if fields[name] != value {
					return false
				}
			}
			return true
		})
	}))) > 0
}
