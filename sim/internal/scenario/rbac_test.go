package scenario_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// fullRBAC uses every field of given.rbac.
const fullRBAC = `given:
  rbac:
    enforce: true
    manifests: [roles]
    serviceAccounts: {ctl: system/ctl}
    exempt: [hooks]
    allow: [patch deployments.apps/scale]
    tolerate: [get /metrics]
    ownerReferences: false
`

// A scenario's fields override those of the project, and its lists add to them.
func TestRBACIsMergedWithTheProject(t *testing.T) {
	text := with(base, fullRBAC)
	if err := matches(t, text); err != nil {
		t.Error(err)
	}
	s, err := load(t, text, fixtureFiles())
	if err != nil {
		t.Fatal(err)
	}
	secrets := engine.Permission{Verb: "get", Resource: "secrets"}
	project := scenario.Around{RBAC: &scenario.RBAC{
		Enforce: new(false), OwnerReferences: new(true), Manifests: []syntax.Name{{Text: "other"}},
		Users: map[string]string{"ctl": "a", "other": "b"}, Tolerate: []engine.Permission{secrets},
	}}
	want := &scenario.RBAC{
		Enforce: new(true), OwnerReferences: new(false),
		Manifests: []syntax.Name{{Text: "roles", Pos: scenario.Pos{File: "story.yaml", Line: 4, Column: 17}}},
		Users:     map[string]string{"ctl": "system:serviceaccount:system:ctl", "other": "b"}, Exempt: []string{"hooks"},
		Allow:    []engine.Permission{{Verb: "patch", Group: "apps", Resource: "deployments/scale"}},
		Tolerate: []engine.Permission{{Verb: "get", Resource: "/metrics"}, secrets},
	}
	if diff := cmp.Diff(want, s.Given.Before(project).RBAC); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := (scenario.Around{}).Before(project).RBAC; got != project.RBAC {
		t.Errorf("a scenario without rbac gets %+v, want the project's", got)
	}
}
