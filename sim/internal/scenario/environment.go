package scenario

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Around describes the environment of the controllers, apart from the simulated cluster components
// (fakes). A project file can set it for all of its scenarios.
type Around struct {
	// Stages lists files and directories with KWOK stages.
	Stages []syntax.Name
	// Neighbours fakes controllers of other programs.
	Neighbours []Neighbour `json:",omitempty"`
	// Pods overrides the behaviour of the containers of selected pods.
	Pods []Pods
	// Webhooks stubs the webhooks that no running program serves.
	Webhooks []Webhook
	// Systems stubs external services.
	Systems []System
	// Applications are stateful fakes of the programs that controllers call.
	Applications []Application `json:",omitempty"`
	// Exec stubs commands that are executed in pods.
	Exec []Exec
	// Logs stubs container logs.
	Logs []Log
	// Leaks lists functions whose goroutines may outlive their process.
	Leaks []string
	// RBAC configures authorization. It may be nil.
	RBAC *RBAC `json:",omitempty"`
	// Ignore lists what the checks that compare states leave out.
	Ignore []check.Waiver `json:",omitempty"`
}

func (d *document) ignore(to *[]check.Waiver) syntax.Field {
	return check.Waivers(d.Reader, to).Explained(
		`The entries apply to the oracles, such as pathIndependent, each of which also takes a list of its own. In vmreplay.yaml they also apply to the check same-end of vmreplay try.`,
		`given:
  ignore:
    - {kind: Secret, field: data.password, reason: generated once}
    - {field: "metadata.annotations.example.com/*", reason: an audit trail}`)
}

func (d *document) around(a *Around) syntax.Fields {
	return syntax.Fields{d.pods(&a.Pods), d.stages(&a.Stages), d.neighbours(&a.Neighbours), d.webhooks(&a.Webhooks), d.systems(&a.Systems), d.applications(&a.Applications), d.exec(&a.Exec), d.logs(&a.Logs), d.leaks(&a.Leaks), d.rbac(&a.RBAC), d.ignore(&a.Ignore)}
}

// AroundFields returns the fields of Around, for use in a file other than a scenario.
func AroundFields(r *syntax.Reader, a *Around) syntax.Fields { return (&document{Reader: r}).around(a) }

// Before merges a and b. Where entries of both match the same pod, request or webhook, the one from
// a takes precedence.
func (a Around) Before(b Around) Around {
	for _, stage := range b.Stages {
		if !slices.ContainsFunc(a.Stages, func(s syntax.Name) bool { return s.Text == stage.Text }) {
			a.Stages = append(slices.Clip(a.Stages), stage)
		}
	}
	a.Pods, a.Webhooks = slices.Concat(a.Pods, b.Pods), slices.Concat(a.Webhooks, b.Webhooks)
	a.Systems, a.Exec = slices.Concat(a.Systems, b.Systems), slices.Concat(a.Exec, b.Exec)
	a.Logs, a.Applications = slices.Concat(a.Logs, b.Logs), slices.Concat(a.Applications, b.Applications)
	a.Leaks, a.Ignore = slices.Concat(a.Leaks, b.Leaks), slices.Concat(a.Ignore, b.Ignore)
	a.Neighbours = slices.Concat(a.Neighbours, b.Neighbours)
	a.RBAC = a.RBAC.before(b.RBAC)
	return a
}
