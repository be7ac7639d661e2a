package setup

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// The values of Options.RBAC.
const (
	RBACAuto = "auto"
	RBACOn   = "on"
	RBACOff  = "off"
)

// Permissions decides whether runs enforce the installation's roles, and collects what the runs without faults show
// about those roles.
type Permissions struct {
	Log     *render.Log
	Subject *OperatorUnderTest
	// Mode is RBACAuto, RBACOn or RBACOff; "" means RBACAuto.
	Mode string
	// ListUnused makes runs record which permissions they use.
	ListUnused bool
	// Observable reports that enforcement changed a response: a process tolerated a 403, or sent an
	// access review.
	Observable bool

	// grants holds each permission of the roles once. Used is set if any run used the permission.
	grants []apiserver.Grant
}

// Choose decides whether the generated scenarios enforce the installation's roles, and reports the
// decision. By default they do unless the roles may be incomplete.
func (pm *Permissions) Choose() error {
	o, mode, by := pm.Subject.Operator, pm.Mode, "--rbac="+pm.Mode
	if r := pm.Subject.Project.RBAC; r != nil && r.Enforce != nil {
		mode, by = map[bool]string{true: RBACOn, false: RBACOff}[*r.Enforce], pm.Subject.Project.Path
	}
	switch {
	case !slices.Contains([]string{"", RBACAuto, RBACOn, RBACOff}, pm.Mode):
		return fmt.Errorf("--rbac: expected auto, on or off, found %q", pm.Mode)
	case mode != pm.Mode && (pm.Mode == RBACOn || pm.Mode == RBACOff):
		return fmt.Errorf("--rbac=%s contradicts rbac.enforce in %s: remove one of them", pm.Mode, by)
	case mode == RBACOff:
		pm.Log.Notify(render.RBAC, "not enforced, because of "+by)
		return nil
	}
	problems := o.RBACProblems(o.Pod)
	path := filepath.Join(pm.Subject.Home, history.InstallationFile)
	if was, _ := generated.AuthorOf(path); pm.Subject.Home != "" && (was == generated.Edited || was == generated.HandWritten) { // writing the inputs reports an error
		problems = append(problems, "the roles in "+path+", which you edited or an earlier release wrote, may be outdated")
	}
	if len(problems) > 0 && mode != RBACOn {
		pm.Log.Notify(render.RBAC, "not enforced: "+problems[0], problems[1:]...)
		return nil
	}
	o.RBAC = &discover.RBAC{}
	for _, c := range o.Companions {
		if why := o.RBACProblems(c.Pod); len(why) > 0 && mode != RBACOn {
			o.RBAC.Exempt, problems = append(o.RBAC.Exempt, c.Name), append(problems, "not enforced for "+c.Name+": "+why[0])
		}
	}
	for _, p := range pm.Subject.Programs("") {
		if mode != RBACOn {
			o.RBAC.Broken = append(o.RBAC.Broken, o.BrokenBindings(p.Pod)...)
		}
	}
	namespace, name := discover.ServiceAccountOf(o.Pod)
	pm.Log.Notify(render.RBAC, "enforced for the ServiceAccount "+namespace+"/"+name, problems...)
	return nil
}

// Observe collects what a run shows about the permissions.
func (pm *Permissions) Observe(r *run.Result) {
	for _, g := range r.Grants {
		i := slices.IndexFunc(pm.grants, func(other apiserver.Grant) bool { return other.Role == g.Role && other.Permission == g.Permission })
		if i < 0 {
			pm.grants = append(pm.grants, g)
		} else if g.Used {
			pm.grants[i].Used = true
		}
	}
	isReview := func(step engine.Step) bool {
		return strings.HasSuffix(step.Point.Kind, "SubjectAccessReview") || step.Point.Kind == "SelfSubjectRulesReview"
	}
	pm.Observable = pm.Observable || slices.ContainsFunc(r.Denials, func(d run.Denial) bool { return d.Tolerated }) || slices.ContainsFunc(r.Trace.Steps, isReview)
}

// Grant reports the first permission that the run r in a world lacked. It grants the permission in all later runs, so
// that the denial hides no other bug. again reports that the world has changed, so that r has to be repeated.
func (pm *Permissions) Grant(t *loop.T, w SampleWorld, seed uint64, r *run.Result) (again bool) {
	if pm.Subject.Operator.RBAC == nil {
		return false
	}
	if pm.Observe(r); r.FirstDenial() == nil {
		return false
	}
	before := w.Identify(nil)
	t.Analyse(func() {
		if w.Identify(nil) != before { // the analysis of another run may have granted the permission
			return
		}
		c := loop.Case{World: w, Seed: seed, Confirm: true, Stacks: true} // a saved finding has to fail under the normal conditions
		denied := t.One(c).Result
		if d := denied.FirstDenial(); d != nil && pm.Allow(d) && !pm.Excuses(d) {
			t.Report(loop.Violation{Case: c, Run: denied, Check: check.NoForbidden})
		}
	})
	return w.Identify(nil) != before
}

// Allow grants a denied permission in all later runs, and reports whether it is new.
func (pm *Permissions) Allow(d *run.Denial) bool {
	if pm.Subject.Operator.RBAC == nil || slices.Contains(pm.Subject.Operator.RBAC.Allow, d.Permission.String()) {
		return false
	}
	pm.Subject.Operator.RBAC.Allow = append(pm.Subject.Operator.RBAC.Allow, d.Permission.String())
	if len(d.GrantedIn) > 0 { // the cause may be the namespace of a sample, or a missing WATCH_NAMESPACE
		pm.Log.Notifyf(render.Assumed, "that %s may %s in every namespace; its roles allow that only in %s", d.Process, d.Permission, strings.Join(d.GrantedIn, ", "))
	} else if pm.Excuses(d) {
		pm.Log.Notify(render.Assumed, fmt.Sprintf("that %s may %s, which a broken binding may be meant to allow:", d.Process, d.Permission), d.Causes...)
	}
	return true
}

// Excuses reports whether a denial may be due to the simulated installation, and so is no finding: the permission is
// granted in another namespace, or a binding that covers the request's namespace grants nothing. The role of such a
// binding may come from elsewhere in a real cluster.
func (pm *Permissions) Excuses(d *run.Denial) bool {
	rbac := pm.Subject.Operator.RBAC
	return len(d.GrantedIn) > 0 || rbac != nil && len(d.Causes) > 0 && slices.ContainsFunc(rbac.Broken, func(binding objects.RepositoryObject) bool {
		return binding.GetNamespace() == "" || binding.GetNamespace() == d.Namespace
	})
}

// GrantedNote returns the note of a finding whose missing permission later runs are granted.
func (pm *Permissions) GrantedNote() string {
	return "later runs are granted this permission; if the operator does not need it, list it under rbac.tolerate in " + pm.Subject.ProjectPath()
}

// ReportUnused lists, by role and resource, the permissions that no run without faults used.
func (pm *Permissions) ReportUnused() {
	if !pm.ListUnused {
		return
	}
	if pm.Subject.Operator.RBAC == nil {
		pm.Log.Notify(render.Unused, "permissions are not listed, because RBAC is not enforced")
		return
	}
	verbs := map[string][]string{}
	for _, g := range pm.grants {
		p := g.Permission
		// The API server checks these permissions in admission plugins, which may not run here.
		if !g.Used && p.Verb != "impersonate" && p.Verb != "use" && !strings.HasSuffix(p.Resource, "/finalizers") {
			on := g.Role + ":" + engine.Permission{Group: p.Group, Resource: p.Resource}.String()
			verbs[on] = append(verbs[on], p.Verb)
		}
	}
	var lines []string
	for on, unused := range verbs {
		lines = append(lines, on+": "+strings.Join(unused, ", "))
	}
	slices.Sort(lines)
	if len(lines) == 0 {
		pm.Log.Notify(render.Unused, "no permission: the runs without faults used all that the roles grant")
		return
	}
	pm.Log.Notify(render.Unused, "permissions that no run without faults used; error handling, leader election and features without a sample may still need them", lines...)
}
