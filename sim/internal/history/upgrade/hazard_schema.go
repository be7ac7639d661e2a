package upgrade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// SchemaHazards compares the CRDs of two releases. It returns a hazard for each way in which a spec that the old
// one stores is invalid under the new one, or loses a field. It needs no run, so it covers fields that no
// sample sets.
func SchemaHazards(from, to []map[string]any) (all []Hazard) {
	for _, old := range from {
		i := slices.IndexFunc(to, func(crd map[string]any) bool {
			return jsonobj.String(crd, "metadata", "name") == jsonobj.String(old, "metadata", "name")
		})
		if i < 0 {
			continue // no upgrade deletes a CRD, so its objects stay as they are
		}
		c := schemaComparison{kind: jsonobj.String(old, "spec", "names", "kind")}
		versions := jsonobj.Items(to[i], "spec", "versions")
		for _, version := range jsonobj.Items(old, "spec", "versions") {
			name := jsonobj.String(version, "name")
			j := slices.IndexFunc(versions, func(v map[string]any) bool { return v["name"] == name })
			switch {
			case !jsonobj.Bool(version, "storage"):
			case j < 0:
				c.reject("", "it lacks the version "+name+", in which the objects are stored")
			default:
				spec := func(v map[string]any) map[string]any {
					return jsonobj.Map(v, "schema", "openAPIV3Schema", "properties", "spec")
				}
				c.compare("spec", spec(version), spec(versions[j]))
			}
		}
		all = append(all, c.hazards()...)
	}
	return all
}

// A schemaComparison collects what the new schema of one kind does to stored objects.
type schemaComparison struct {
	kind             string
	rejected, pruned []string // fields
	reasons          []string // for each of rejected
}

func (c *schemaComparison) reject(field, reason string) {
	c.rejected, c.reasons = append(c.rejected, field), append(c.reasons, reason)
}

func (c *schemaComparison) compare(path string, from, to map[string]any) {
	if len(from) == 0 || len(to) == 0 {
		return
	}
	was, is := jsonobj.String(from, "type"), jsonobj.String(to, "type")
	isWidened := was == "integer" && is == "number"
	if was != is && was != "" && is != "" && !isWidened {
		c.reject(path, fmt.Sprintf("%s has the type %s instead of %s", path, is, was))
		return
	}
	for _, value := range jsonobj.List(from, "enum") {
		if allowed := jsonobj.List(to, "enum"); allowed != nil && !slices.ContainsFunc(allowed, func(v any) bool { return fmt.Sprint(v) == fmt.Sprint(value) }) {
			c.reject(path, fmt.Sprintf("%s no longer allows the value %v", path, value))
		}
	}
	before, after := jsonobj.Map(from, "properties"), jsonobj.Map(to, "properties")
	for _, required := range jsonobj.List(to, "required") {
		name := fmt.Sprint(required)
		if !slices.Contains(jsonobj.List(from, "required"), required) && jsonobj.Field(after, name, "default") == nil && jsonobj.Field(before, name, "default") == nil {
			c.reject(path+"."+name, path+"."+name+" is now required, and has no default")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if after[name] == nil && !jsonobj.Bool(to, "x-kubernetes-preserve-unknown-fields") && to["additionalProperties"] == nil {
			c.pruned = append(c.pruned, path+"."+name)
		}
		c.compare(path+"."+name, jsonobj.Map(before, name), jsonobj.Map(after, name))
	}
	c.compare(path+"[]", jsonobj.Map(from, "items"), jsonobj.Map(to, "items"))
	c.compare(path+".*", jsonobj.Map(from, "additionalProperties"), jsonobj.Map(to, "additionalProperties"))
}

// hazards returns at most one hazard of each type, named after the field with the shortest path.
func (c *schemaComparison) hazards() (all []Hazard) {
	byLength := func(a, b string) int { return strings.Count(a, ".") - strings.Count(b, ".") }
	if len(c.rejected) > 0 {
		slices.SortStableFunc(c.reasons, byLength)
		all = append(all, Rejection(c.kind, slices.MinFunc(c.rejected, byLength), abridge.Lines(c.reasons, maxEffects)...))
	}
	if slices.SortStableFunc(c.pruned, byLength); len(c.pruned) > 0 {
		all = append(all, Hazard{
			Type: Pruned, Object: engine.Ref{Kind: c.kind}, Field: c.pruned[0], Rank: consequence.DataLoss,
			Title:  fmt.Sprintf("The new CRD drops %s from stored %s objects", c.pruned[0], c.kind),
			Effect: []string{"the API server hides the value at once, and erases it at the next write"},
			Cause:  []string{"the schema no longer has " + strings.Join(abridge.Lines(c.pruned, maxEffects), ", ")},
		})
	}
	return all
}

// Rejection returns the hazard that a CRD rejects stored objects of its kind, for the given reasons.
func Rejection(kind, field string, reasons ...string) Hazard {
	return Hazard{
		Type: Rejected, Object: engine.Ref{Kind: kind}, Field: field, Rank: consequence.NeverRecovers,
		Title:  fmt.Sprintf("The new CRD rejects %s objects that are valid today", kind),
		Effect: []string{"their manifests can no longer be created, and changes of their spec may be refused"}, Cause: reasons,
	}
}
