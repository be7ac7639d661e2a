package runquery

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// This file recognizes the runs in which a controller has merely seen the test's own writes in another order.

// DelaysOnlyTestWrites reports whether a run has faults, and each is a late watch event of something that the test has written.
func DelaysOnlyTestWrites(run []*suite.Operation) bool {
	faulted := Filter(run, HasFault)
	reportsTestWrite := func(event *suite.Operation) bool {
		if !event.IsEvent() {
			return false
		}
		w := WriterOf(run, event)
		return w != nil && w.ByTest()
	}
	return len(faulted) > 0 && HoldsForAll(faulted, reportsTestWrite)
}

// ReconciledBeforeItsEvent returns the read with which a controller has begun its work on a key, if that read is of the key's own
// object, and the late event of that object had not arrived. Another object has then caused the reconcile. The result may be nil.
func ReconciledBeforeItsEvent(run []*suite.Operation) *suite.Operation {
	for _, event := range Filter(Filter(run, IsEvent), HasFault) {
		read := First(run, func(o *suite.Operation) bool {
			isPending := o.At >= event.Raised && o.At < event.Raised+event.Fault.Lasts()
			return isPending && o.Object == event.Object && beginsKey(run, o)
		})
		if read != nil {
			return read
		}
	}
	return nil
}

// beginsKey reports whether an operation is the first for its key, and reads an object with the name of that key.
func beginsKey(run []*suite.Operation, o *suite.Operation) bool {
	return isOfOwnKey(o) && o == First(run, func(other *suite.Operation) bool { return other.Worker == o.Worker })
}

// isOfOwnKey matches the reads of a reconcile that ask for an object with the name of its key.
func isOfOwnKey(o *suite.Operation) bool {
	_, key, _ := strings.Cut(o.Worker, " ")
	hasNameOfKey := key == o.Object.Name || strings.HasSuffix(key, "/"+o.Object.Name)
	return key != "" && hasNameOfKey && !o.IsWrite()
}
