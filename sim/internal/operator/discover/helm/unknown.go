package helm

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// An UnknownValue is a key of the user's values that a chart does not know, and that Helm therefore ignores.
type UnknownValue struct {
	// Path is the dotted path of the key. Nearest is that of the known key which was most likely meant, or "".
	Path, Nearest string
}

// UnknownValues returns the keys of the user's values that neither the defaults, the schema nor the templates of the chart
// in a folder have. It returns none if the chart cannot be read.
func UnknownValues(dir, folder string, user map[string]any) []UnknownValue {
	c, err := loadChart(filepath.Join(dir, folder))
	if err != nil {
		return nil
	}
	own, section := valuesFor(c, user), ""
	if isWrapped(c, user) { // the other sections belong to the wrapping chart
		section = c.Name() + "."
	}
	values, err := overrides(own, "")
	if err != nil {
		return nil
	}
	addDependencies(c, dir, folder, values) // rendering reports the missing ones
	known := &valueKey{}
	known.addChart(c)
	known.addTemplatesIn(values)
	return known.unknownIn(values, section, known.paths(section))
}

// A valueKey is a key that a chart knows, with those below it.
type valueKey struct {
	below map[string]*valueKey
	// isFreeForm is set if the chart takes any key below this one, as toYaml does.
	isFreeForm bool
}

// at returns the key at a path below k, which it adds if necessary.
func (k *valueKey) at(path ...string) *valueKey {
	for _, name := range path {
		if k.below == nil {
			k.below = map[string]*valueKey{}
		}
		if k.below[name] == nil {
			k.below[name] = &valueKey{}
		}
		k = k.below[name]
	}
	return k
}

// addChart adds the keys of a chart whose values are at k.
func (k *valueKey) addChart(c *chart.Chart) {
	k.at(common.GlobalKey).isFreeForm = true // all charts of a release share these
	k.addDefaults(c.Values)
	var schema map[string]any
	if json.Unmarshal(c.Schema, &schema) == nil {
		k.addSchema(schema)
	}
	k.addTemplates(c)
	k.addTemplatesIn(c.Values)
	for _, d := range c.Metadata.Dependencies {
		for condition := range strings.SplitSeq(d.Condition, ",") {
			if condition != "" {
				k.at(strings.Split(strings.TrimSpace(condition), ".")...)
			}
		}
		for _, tag := range d.Tags {
			k.at("tags", tag)
		}
		section := k.at(cmp.Or(d.Alias, d.Name))
		if i := slices.IndexFunc(c.Dependencies(), func(sub *chart.Chart) bool { return sub.Name() == d.Name }); i < 0 {
			section.isFreeForm = true // the repository lacks that chart
		} else if d.Alias != "" {
			section.addChart(c.Dependencies()[i])
		}
	}
	for _, sub := range c.Dependencies() {
		k.at(sub.Name()).addChart(sub)
		if sub.Metadata.Type == "library" { // its named templates get the values of the chart that calls them
			k.addTemplates(sub)
		}
	}
}

func (k *valueKey) addDefaults(values map[string]any) {
	for name, value := range values {
		group, _ := value.(map[string]any)
		k.at(name).addDefaults(group)
	}
}

func (k *valueKey) addSchema(schema map[string]any) {
	properties, _ := schema["properties"].(map[string]any)
	for name, property := range properties {
		below, _ := property.(map[string]any)
		k.at(name).addSchema(below)
	}
	if _, describesOthers := schema["additionalProperties"].(map[string]any); describesOthers || schema["patternProperties"] != nil {
		k.isFreeForm = true
	}
}

// unknownIn returns the keys of values that k lacks. prefix is the path of k with a final dot, and all are the paths of all
// known keys. A key with no known one below it, such as podAnnotations: {}, takes any.
func (k *valueKey) unknownIn(values map[string]any, prefix string, all []string) (unknown []UnknownValue) {
	if k.isFreeForm || len(k.below) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if k.below[name] == nil {
			unknown = append(unknown, UnknownValue{Path: prefix + name, Nearest: k.nearest(name, prefix, all)})
			continue
		}
		group, _ := values[name].(map[string]any)
		unknown = append(unknown, k.below[name].unknownIn(group, prefix+name+".", all)...)
	}
	return unknown
}

// nearest returns the path of a key that has the same name in another case or in another place, or else a similar one, or "".
func (k *valueKey) nearest(name, prefix string, all []string) string {
	names := slices.Sorted(maps.Keys(k.below))
	if i := slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) }); i >= 0 {
		return prefix + names[i]
	}
	if i := slices.IndexFunc(all, func(path string) bool { return strings.HasSuffix("."+path, "."+name) }); i >= 0 {
		return all[i]
	}
	if near := nearest.Word(name, names); near != "" {
		return prefix + near
	}
	return ""
}

// paths returns the dotted paths of all keys below k, in a fixed order.
func (k *valueKey) paths(prefix string) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(k.below)) {
		all = append(all, prefix+name)
		all = append(all, k.below[name].paths(prefix+name+".")...)
	}
	return all
}
