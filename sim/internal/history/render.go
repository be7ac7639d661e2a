package history

import (
	"fmt"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// YAML returns the scenario file. The file belongs in a folder next to those of CRDFile and
// InstallationFile.
func (s *Scenario) YAML() ([]byte, error) {
	script := s.Script()
	if script.Namespace != "" {
		s = s.inNamespace(script.Namespace)
		script = s.Script()
	}
	until := s.times().until
	if s.Generated {
		until = syntax.ShortDuration(script.Until)
	}
	text, err := yaml.Marshal(map[string]any{"apiVersion": "vmreplay/v1alpha1", "kind": "Scenario", "metadata": map[string]any{"name": s.Name}})
	if err != nil {
		return nil, err
	}
	text = fmt.Appendf(text, "description: %q\n", s.describeReplicas(s.Description())) // yaml.Marshal would wrap the line
	// yaml.Marshal sorts keys, so the sections are marshaled one by one, in reading order.
	for _, section := range []map[string]any{
		{"given": s.given(script)}, {"controllers": s.controllers()}, {"timeline": s.timeline(script)}, {"until": until},
		{"expect": s.withLeaderChecks(s.Checks.Expect(s.timing()))},
	} {
		lines, err := yaml.Marshal(section)
		if err != nil {
			return nil, err
		}
		text = append(text, lines...)
	}
	return text, nil
}

func (s *Scenario) given(script *action.Script) map[string]any {
	given := map[string]any{
		"fixtures": []any{"installation"},
		"fakes":    "cluster",
		// Start pods even if a Secret is missing: it may be created by hand, or by a program that
		// does not run here.
		"pods": []any{map[string]any{"startWithout": []any{"*"}}},
	}
	if p := s.Operator.Profile; p != nil && len(p.ClusterFakes) > 0 {
		given["fakes"] = append([]string{"cluster"}, p.ClusterFakes...)
	}
	if s.Project == "" && len(s.Operator.CRDs) > 0 {
		given["crds"] = []any{"../crds"}
	}
	var objects []any
	for _, f := range s.Sample.Foreign {
		if f.GetUID() != "" && !script.Withholds(f.Manifest()) { // SetForeignOwners gives a UID only to the objects that it keeps
			objects = append(objects, f.Object)
		}
	}
	for _, o := range slices.Concat(script.Objects, displacedDefaults(script.Objects, s.Operator.InitialObjects)) {
		objects = append(objects, o)
	}
	if s.preloaded() {
		objects = append(objects, s.initialSample())
	}
	if len(objects) > 0 {
		given["objects"] = objects
	}
	if s.Sample.RuntimeCRD != nil {
		kind := map[string]any{"apiVersion": s.Sample.GetAPIVersion(), "kind": s.Sample.GetKind()}
		if s.Sample.Cluster {
			kind["clusterScoped"] = true
		}
		given["laterKinds"] = []any{kind}
	}
	for keyword, entries := range s.Operator.Stubs {
		given[keyword] = entries
	}
	if r := s.Operator.RBAC; r != nil && s.Sample.Mode != nil { // the roles were not written for the mode
		given["rbac"] = map[string]any{"enforce": false}
	} else if r != nil {
		rbac := map[string]any{"enforce": true}
		for field, list := range map[string][]string{"exempt": r.Exempt, "allow": r.Allow} {
			if len(list) > 0 {
				rbac[field] = list
			}
		}
		given["rbac"] = rbac
	}
	given["settings"] = s.settings()
	return given
}

// displacedDefaults returns the cluster's default objects that a scenario would lose only because its
// history adds other objects of the same kind. For example, without the default StorageClass, a claim that
// names no class is never bound.
func displacedDefaults(added []map[string]any, installed func() []objects.RepositoryObject) []map[string]any {
	_, defaults := cluster.Working()
	return slices.DeleteFunc(defaults, func(d map[string]any) bool {
		return !slices.ContainsFunc(added, func(o map[string]any) bool { return jsonobj.KindOf(o) == jsonobj.KindOf(d) }) ||
			slices.ContainsFunc(added, func(o map[string]any) bool { return jsonobj.SameObject(o, d) }) ||
			slices.ContainsFunc(installed(), func(o objects.RepositoryObject) bool { return o.GetKind() == jsonobj.KindOf(d) })
	})
}

// controllers returns the scenario's controllers list: the operator and the other processes of its
// installation.
func (s *Scenario) controllers() []any {
	own := map[string]any{"name": discover.ProgramName, "type": "tree"}
	if s.Project != "" && len(s.Operator.Companions) > 0 { // vmreplay.yaml then lists several source trees, so name the operator's
		own = map[string]any{"name": discover.ProgramName, "tree": s.Project}
	}
	if m := s.Sample.Mode; m != nil && len(m.Args) > 0 {
		own["args"] = m.Args
	}
	if m := s.Sample.Mode; m != nil && len(m.Env) > 0 {
		own["env"] = m.Env
	}
	all := []any{s.withReplicas(own)}
	for _, c := range s.Operator.Companions {
		all = append(all, map[string]any{"name": c.Name, "tree": c.Name, "program": discover.ProgramName, "variant": "none"})
	}
	return all
}
