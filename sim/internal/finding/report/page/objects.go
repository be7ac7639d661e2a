package page

import (
	"encoding/json"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
)

// bundledObjects is the form in which a bundle holds overview.PageObjects.
type bundledObjects struct {
	Unlisted       []bundledWrite `json:"unlisted,omitempty"`
	Clusters       map[int]int    `json:"clusters,omitempty"`
	LeftOutSteps   int            `json:"leftOutSteps,omitempty"`
	LeftOutNotes   int            `json:"leftOutNotes,omitempty"`
	LeftOutObjects int            `json:"leftOutObjects,omitempty"`
}

// A bundledWrite has the fields of a record.Change, and those that a change otherwise gets from its step.
type bundledWrite struct {
	Type     string   `json:"type"`
	Kind     string   `json:"kind"`
	Key      string   `json:"key"`
	Before   int      `json:"before"`
	After    int      `json:"after"`
	Cluster  int      `json:"cluster,omitempty"`
	At       float64  `json:"at"`
	Position int      `json:"position"`
	Actor    string   `json:"actor,omitempty"`
	Code     []string `json:"code,omitempty"`
}

// blobsOf returns the revisions of the writes that no step has. objects may be nil.
func blobsOf(objects *overview.PageObjects) (all []json.RawMessage) {
	if objects == nil {
		return nil
	}
	for _, w := range objects.Unlisted {
		for _, blob := range []json.RawMessage{w.Before, w.After} {
			if blob != nil {
				all = append(all, blob)
			}
		}
	}
	return all
}

// bundleObjects replaces each revision with its index among the bundle's blobs.
func bundleObjects(objects *overview.PageObjects, indices map[string]int) *bundledObjects {
	if objects == nil {
		return nil
	}
	index := func(blob json.RawMessage) int {
		if blob == nil {
			return -1
		}
		return indices[string(blob)]
	}
	out := &bundledObjects{Clusters: objects.Clusters, LeftOutSteps: objects.LeftOutSteps, LeftOutNotes: objects.LeftOutNotes, LeftOutObjects: objects.LeftOutObjects}
	for _, w := range objects.Unlisted {
		out.Unlisted = append(out.Unlisted, bundledWrite{
			Type: w.Type, Kind: w.Object.Kind, Key: w.Object.Key(), Before: index(w.Before), After: index(w.After),
			Cluster: w.Cluster, At: float64(w.At) / float64(time.Microsecond), Position: w.Position, Actor: w.Actor, Code: w.Callers,
		})
	}
	return out
}
