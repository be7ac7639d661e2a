package tracing

import (
	"strconv"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A program that probes ever new names must not crowd out its other reads.
func TestReadsAreBoundedAndOrdered(t *testing.T) {
	TakeReads(false)
	t.Setenv("READS_SET", "yes")
	RecordRead(protocol.Read{Source: protocol.ReadVariable, Name: "READS_SET"})
	for i := range 3 * maxReads {
		RecordRead(protocol.Read{Source: protocol.ReadFile, Name: "/" + strconv.Itoa(i)})
	}
	RecordRead(protocol.Read{Source: protocol.ReadFile, Name: "/" + strconv.Itoa(2*maxReads), Found: true}) // the oldest that is left
	RecordRead(protocol.Read{Source: protocol.ReadVariable, Name: "READS_UNSET"})
	RecordRead(protocol.Read{Source: protocol.ReadVariable, Name: "READS_SET"})
	all := TakeReads(false)
	if len(all) != maxReads+2 {
		t.Fatalf("want %d reads, got %d", maxReads+2, len(all))
	}
	first, unset, set := all[0], all[maxReads], all[maxReads+1]
	if !first.Found || all[maxReads-1].Name != "/"+strconv.Itoa(3*maxReads-1) || all[1].Found || unset.Name != "READS_UNSET" || unset.Found || set.Name != "READS_SET" || !set.Found {
		t.Errorf("got %+v, %+v and %+v", first, unset, set)
	}
	if again := TakeReads(false); again != nil {
		t.Errorf("want an empty record, got %d reads", len(again))
	}
}
