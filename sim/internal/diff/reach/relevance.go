package reach

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A ratedField is a field with its relevance to some code, between 0 and 1.
type ratedField struct {
	delta.FieldChanges
	relevance float64
}

// points fall more slowly than the relevance, because most fixes are about a field, however indirectly the code reads it.
func (f ratedField) points() float64 { return pointsForClue * math.Sqrt(f.relevance) }

// inherited is the share of a block's relevance that the fields in it have at least.
const inherited = 0.6

// rated returns some fields, the most relevant first. The types of dependencies are unknown, so fields are matched by name. If
// many fields have a name, the names of the blocks around them decide.
func (p *proposer) rated(fields []delta.FieldChanges) (all []ratedField) {
	namesakes := map[string]int{}
	for i := range fields {
		namesakes[fields[i].Path[len(fields[i].Path)-1].Key]++
	}
	for _, f := range fields {
		relevance, around, depth := 0.0, 1.0, 0.0
		for _, segment := range f.Path {
			if segment.Item || segment.Key == "spec" || segment.Key == "metadata" {
				continue
			}
			own := max(p.Fields[strings.ToLower(segment.Key)], p.Texts[segment.Key])
			if f.Source == delta.FromCode { // the code that looks up one label says nothing about another
				relevance = 0
			}
			relevance = max(inherited*relevance, own*(around+(1-around)/math.Sqrt(float64(1+namesakes[segment.Key]))))
			around, depth = (around*depth+own)/(depth+1), depth+1
		}
		all = append(all, ratedField{f, relevance})
	}
	slices.SortStableFunc(all, func(a, b ratedField) int { return cmp.Compare(b.relevance, a.relevance) })
	return all
}

// relevant returns the first n of some rated fields, without those to which no clue points.
func relevant(fields []ratedField, n int) []ratedField {
	return slices.DeleteFunc(slices.Clone(fields[:min(len(fields), n)]), func(f ratedField) bool { return f.relevance < 0.1 })
}

// foreignKey is a label or an annotation that no operator knows.
const foreignKey = "example.com/team"

// metadataFields returns the labels and annotations that the code may look up, and one of each that it can only copy.
func (p *proposer) metadataFields() (all []delta.FieldChanges) {
	for _, in := range []string{"annotations", "labels"} {
		add := func(key string, source delta.ValueSource, texts ...string) {
			f := delta.FieldChanges{Path: delta.PathOf("metadata", in, key), Source: source}
			for _, text := range texts {
				f.Values = append(f.Values, delta.FieldChange{Path: f.Path, Value: text})
			}
			all = append(all, f)
		}
		add(foreignKey, delta.FromType, "blue", "green")
		for _, key := range p.Texts.Sorted() {
			isKey := strings.Contains(key, "/") && p.Texts[key] >= strongWeight || p.Texts[key] == 1 && p.Fields[in] == 1
			if isKey && p.Names.Containing(strings.TrimSuffix(in, "s")) > 0 && len(validation.IsQualifiedName(key)) == 0 {
				add(key, delta.FromCode, "true", "1")
			}
		}
	}
	return all
}

// valuesOf returns the distinct changes that set a field. The values that the code names come first.
func (p *proposer) valuesOf(f ratedField) []delta.FieldChange {
	all := slices.Clone(f.Values)
	add := func(value any) {
		if !f.Enumerated && f.relevance >= strongWeight && !slices.ContainsFunc(all, func(c delta.FieldChange) bool { return c.Value == value }) {
			all = append(all, delta.FieldChange{Path: f.Path, Value: value, With: f.Values[0].With})
		}
	}
	switch value := f.Values[0].Value.(type) {
	case bool:
		add(!value)
	case string:
		for _, text := range p.constants() {
			add(text)
		}
	case int64:
		const largest = 16 // the field may be a number of pods
		for _, n := range p.Numbers {
			if n <= largest || value > largest {
				add(n)
				add(n + 1)
			}
		}
	}
	weight := func(c delta.FieldChange) float64 {
		if text, _ := c.Value.(string); f.Enumerated && text != "" { // a dependency's constant is named after its value
			return max(p.Texts[text], inherited*p.Names.Containing(text))
		} else if p.Compared[strings.ToLower(f.Path[len(f.Path)-1].Key)][text] > 0 || f.Source == delta.FromCode && text != f.Path[len(f.Path)-1].Key {
			return p.Texts[text]
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b delta.FieldChange) int { return cmp.Compare(weight(b), weight(a)) })
	return all
}

// ofContent returns the weight of the best clue among the keys and texts of a value that another value lacks.
func (p *proposer) ofContent(value, other any) (weight float64) {
	if jsonobj.Equal(value, other) {
		return 0
	}
	switch value := value.(type) {
	case string:
		return p.Texts[value]
	case []any:
		for _, item := range value {
			weight = max(weight, inherited*p.ofContent(item, nil))
		}
	case map[string]any:
		others, _ := other.(map[string]any)
		for key, inner := range value {
			below := p.ofContent(inner, others[key])
			if others[key] == nil {
				below = max(inherited*below, p.Fields[strings.ToLower(key)])
			}
			weight = max(weight, below)
		}
	}
	return weight
}
