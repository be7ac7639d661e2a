package values

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxSampleCount is the largest count that one of the other samples may have.
const maxSampleCount = 20

// Samples returns up to limit other valid samples of a sample's kind, each with its related objects and in the
// sample's namespace. To reach the most code, it repeatedly picks the example whose set of fields differs most
// from the samples so far. It leaves out examples that differ only in values, and examples with large counts,
// which make runs slow.
func (c *Corpus) Samples(sample *discover.Sample, limit int) (all []discover.Sample) {
	if c == nil || c.operator == nil {
		return nil
	}
	type choice struct {
		example  objects.RepositoryObject
		fields   map[string]bool
		distance int // to the nearest chosen sample
	}
	var open []choice
	own, _ := c.usedFields(sample.RepositoryObject.Object)
	for _, example := range c.examplesOf(sample.RepositoryObject.Object).objects {
		fields, small := c.usedFields(example.Object)
		if small && (!sample.Builtin || c.hasOperatorKey(example)) {
			open = append(open, choice{example, fields, distance(fields, own)})
		}
	}
	for len(all) < limit {
		if open = slices.DeleteFunc(open, func(o choice) bool { return o.distance == 0 }); len(open) == 0 {
			break
		}
		best := 0
		for i := range open {
			if open[i].distance > open[best].distance {
				best = i
			}
		}
		open[best].distance = 0
		s, ok := c.operator.SampleFrom(open[best].example)
		if !ok {
			continue
		}
		s.Handler = sample.Handler
		s.MoveTo(sample.NamespaceOrDefault())
		all = append(all, s)
		for i := range open {
			open[i].distance = min(open[i].distance, distance(open[i].fields, open[best].fields))
		}
	}
	return all
}

// usedFields returns the paths in an object, and whether all its counts are small. Of the metadata,
// only the keys that the operator reads count.
func (c *Corpus) usedFields(object map[string]any) (fields map[string]bool, small bool) {
	fields, small = map[string]bool{}, true
	eachValue(nil, object, func(p delta.Path, value any) {
		name := p[len(p)-1].Key
		if p[0].Key != "metadata" || c.reads(name) {
			fields[p.String()] = true
		}
		if n, ok := jsonobj.AsNumber(value); ok && n > maxSampleCount && named(name, countNames) {
			small = false
		}
	})
	return fields, small
}

func (c *Corpus) reads(key string) bool {
	return slices.ContainsFunc(c.keys, func(k metadataKey) bool { return k.name == key })
}

func (c *Corpus) hasOperatorKey(o objects.RepositoryObject) bool {
	return slices.ContainsFunc(slices.Concat(sortedKeys(o.GetAnnotations()), sortedKeys(o.GetLabels())), c.reads)
}

// distance returns the number of fields that only one of two sets has.
func distance(a, b map[string]bool) int {
	shared := 0
	for field := range a {
		if b[field] {
			shared++
		}
	}
	return len(a) + len(b) - 2*shared
}
