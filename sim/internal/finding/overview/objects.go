package overview

import (
	"encoding/json"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// PageObjects is what the page needs, besides the writes of a timeline's steps, to show the objects at each step.
type PageObjects struct {
	// Unlisted holds the writes that the timeline has no step for, in order, such as those of a suite's set-up.
	Unlisted []PageWrite
	// Clusters maps the index of each step that writes to the number of its cluster. It is empty if the run has one cluster.
	Clusters map[int]int
	// These count the steps, the operations of work queues and the objects that the page lacks because of its size.
	LeftOutSteps, LeftOutNotes, LeftOutObjects int
}

// A PageWrite is a write without the data of Secrets.
type PageWrite struct {
	Type    string
	Object  engine.Ref
	Cluster int
	At      time.Duration
	// Position is the number of steps before the write.
	Position int
	// Actor is empty for an object with which the run begins.
	Actor   string
	Callers []string
	// Before and After may be nil.
	Before, After json.RawMessage
}

// WithObjects returns a copy of evidence, which may be nil, that has the objects of its run.
func (e *PageEvidence) WithObjects(objects *PageObjects) *PageEvidence {
	var out PageEvidence
	if e != nil {
		out = *e
	}
	out.objects = objects
	return &out
}

// Objects returns what WithObjects has added, or nil.
func (e *PageEvidence) Objects() *PageObjects {
	if e == nil {
		return nil
	}
	return e.objects
}
