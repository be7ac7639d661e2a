package try

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// The values of Options.RBAC.
const (
	RBACAuto = "auto"
	RBACOn   = "on"
	RBACOff  = "off"
)

// rbacState is what the runs without faults have shown about the operator's permissions.
type rbacState struct {
	// observable reports that enforcement changed a response: a process tolerated a 403, or sent an
	// access review.
	observable bool
	// grants holds each permission of the roles once. Used is set if any run used it.
	grants []apiserver.Grant
}

// chooseRBAC decides whether the generated scenarios enforce the installation's roles, and reports the
// decision. By default they do unless the roles may be incomplete.
func (s *session) chooseRBAC() error {
	o, mode, by := s.operator, s.RBAC, "--rbac="+s.RBAC
	if r := s.project.RBAC; r != nil && r.Enforce != nil {
		mode, by = map[bool]string{true: RBACOn, false: RBACOff}[*r.Enforce], s.project.Path
	}
	switch {
	case !slices.Contains([]string{"", RBACAuto, RBACOn, RBACOff}, s.RBAC):
		return fmt.Errorf("--rbac: expected auto, on or off, found %q", s.RBAC)
	case mode != s.RBAC && (s.RBAC == RBACOn || s.RBAC == RBACOff):
		return fmt.Errorf("--rbac=%s contradicts rbac.enforce in %s: remove one of them", s.RBAC, by)
	case mode == RBACOff:
		s.notify(RBAC, "not enforced, because of "+by)
		return nil
	}
	problems := o.RBACProblems(o.Pod)
	path := filepath.Join(s.files.home, workload.InstallationFile)
	if was, _ := originOf(path); s.files.home != "" && (was == edited || was == handWritten) { // writeInputs reports an error
		problems = append(problems, "the roles in "+path+", which you edited or an earlier release wrote, may be outdated")
	}
	if len(problems) > 0 && mode != RBACOn {
		s.notify(RBAC, "not enforced: "+problems[0], problems[1:]...)
		return nil
	}
	o.RBAC = &discover.RBAC{}
	for _, c := range o.Companions {
		if why := o.RBACProblems(c.Pod); len(why) > 0 && mode != RBACOn {
			o.RBAC.Exempt, problems = append(o.RBAC.Exempt, c.Name), append(problems, "not enforced for "+c.Name+": "+why[0])
		}
	}
	namespace, name := discover.ServiceAccountOf(o.Pod)
	s.notify(RBAC, "enforced for the ServiceAccount "+namespace+"/"+name, problems...)
	return nil
}

// observeRBAC collects what a run shows about the permissions.
func (s *session) observeRBAC(r *sim.Result) {
	for _, g := range r.Grants {
		i := slices.IndexFunc(s.rbac.grants, func(other apiserver.Grant) bool { return other.Role == g.Role && other.Permission == g.Permission })
		if i < 0 {
			s.rbac.grants = append(s.rbac.grants, g)
		} else if g.Used {
			s.rbac.grants[i].Used = true
		}
	}
	isReview := func(step engine.Step) bool {
		return strings.HasSuffix(step.Point.Kind, "SubjectAccessReview") || step.Point.Kind == "SelfSubjectRulesReview"
	}
	s.rbac.observable = s.rbac.observable || slices.ContainsFunc(r.Denials, func(d sim.Denial) bool { return d.Tolerated }) || slices.ContainsFunc(r.Trace.Steps, isReview)
}

// firstDenial returns the denial that fails the no-forbidden check of a run, or nil.
func firstDenial(r *sim.Result) *sim.Denial {
	if i := slices.IndexFunc(r.Denials, func(d sim.Denial) bool { return !d.Tolerated }); i >= 0 && r.Status == sim.Judged {
		return &r.Denials[i]
	}
	return nil
}

// grantDenied reports the first permission that a run without faults lacked, and grants it in all
// later runs, so that the denial hides no other bug. It reports whether it did.
func (s *session) grantDenied(sc *workload.Scenario, c *plan.Case, seed uint64, r *sim.Result) (granted bool, _ error) {
	if s.operator.RBAC == nil {
		return false, nil
	}
	if s.observeRBAC(r); firstDenial(r) == nil {
		return false, nil
	}
	o := c.Options(seed) // a saved finding has to fail under the normal conditions
	o.Exchanges = true
	r = sim.Judge(s.Search.T, c.Scenario, c.Variant, o)
	d := firstDenial(r)
	if d == nil || !s.allow(d) {
		return false, nil
	}
	if len(d.GrantedIn) > 0 || s.replacedByUser(sc) {
		return true, nil
	}
	failed := r.Checks[slices.IndexFunc(r.Checks, func(c check.Result) bool { return c.Name == check.NoForbidden })]
	failed.Message = d.Text() // the other denials follow, one by one
	about, f := s.newReport(sc), faultFreeFinding(r, &failed, d.Process)
	f.Story, f.Notes = triggerOf(sc), sampleNotes(sc.Sample)
	f.Notes = append(f.Notes, s.grantedNote())
	if err := s.collect(about, f, func(string) ([]byte, error) { return standalone(r, about.SavedName(f)) }, nil); err != nil {
		return false, err
	}
	s.findings.failedAsWritten(about, f, s.pageRuns(r))
	return true, nil
}

// allow grants a denied permission in all later runs, and reports whether it is new.
func (s *session) allow(d *sim.Denial) bool {
	if s.operator.RBAC == nil || slices.Contains(s.operator.RBAC.Allow, d.Permission.String()) {
		return false
	}
	s.operator.RBAC.Allow = append(s.operator.RBAC.Allow, d.Permission.String())
	if len(d.GrantedIn) > 0 { // the cause may be the namespace of a sample, or a missing WATCH_NAMESPACE
		s.notifyf(Assumed, "that %s may %s in every namespace; its roles allow that only in %s", d.Process, d.Permission, strings.Join(d.GrantedIn, ", "))
	}
	return true
}

func (s *session) grantedNote() string {
	return "later runs are granted this permission; if the operator does not need it, list it under rbac.tolerate in " + s.projectPath()
}

// useCurrentRoles replaces the copies of the roles and bindings in a saved finding with those that the
// installation has today. Fixing a role then fixes the finding.
func (s *session) useCurrentRoles(saved *sim.Story) {
	if s.operator.RBAC == nil || !saved.Given.RBAC.Enforced() {
		return
	}
	for _, object := range s.operator.InitialObjects() {
		if object.IsRBAC() { // of two objects with the same name, the later one is loaded
			saved.Given.Objects = append(saved.Given.Objects, story.Object{Content: object.Object, Pos: saved.Pos})
		}
	}
}

// reportUnused lists, by role and resource, the permissions that no run without faults used.
func (s *session) reportUnused() {
	if !s.UnusedPermissions {
		return
	}
	if s.operator.RBAC == nil {
		s.notify(Unused, "permissions are not listed, because RBAC is not enforced")
		return
	}
	verbs := map[string][]string{}
	for _, g := range s.rbac.grants {
		p := g.Permission
		// Only checks that may not run here need these.
		if !g.Used && p.Verb != "impersonate" && p.Verb != "use" && !strings.HasSuffix(p.Resource, "/finalizers") {
			on := g.Role + ":" + engine.Permission{Group: p.Group, Resource: p.Resource}.String()
			verbs[on] = append(verbs[on], p.Verb)
		}
	}
	var lines []string
	for on, unused := range verbs {
		lines = append(lines, on+": "+strings.Join(unused, ", "))
	}
	if slices.Sort(lines); len(lines) == 0 {
		s.notify(Unused, "no permission: the runs without faults used all that the roles grant")
		return
	}
	s.notify(Unused, "permissions that no run without faults used; error handling, leader election and features without a sample may still need them", lines...)
}
