package lockstep

import (
	"strconv"
	"testing"
)

// A program that probes ever new names must not crowd out its other reads.
func TestReadsAreBoundedAndOrdered(t *testing.T) {
	takeReads(false)
	t.Setenv("READS_SET", "yes")
	recordRead(Read{Source: readVariable, Name: "READS_SET"})
	for i := range 3 * maxReads {
		recordRead(Read{Source: readFile, Name: "/" + strconv.Itoa(i)})
	}
	recordRead(Read{Source: readFile, Name: "/" + strconv.Itoa(2*maxReads), Found: true}) // the oldest that is left
	recordRead(Read{Source: readVariable, Name: "READS_UNSET"})
	recordRead(Read{Source: readVariable, Name: "READS_SET"})
	all := takeReads(false)
	if len(all) != maxReads+2 {
		t.Fatalf("want %d reads, got %d", maxReads+2, len(all))
	}
	first, unset, set := all[0], all[maxReads], all[maxReads+1]
	if !first.Found || all[maxReads-1].Name != "/"+strconv.Itoa(3*maxReads-1) || all[1].Found || unset.Name != "READS_UNSET" || unset.Found || set.Name != "READS_SET" || !set.Found {
		t.Errorf("got %+v, %+v and %+v", first, unset, set)
	}
	if again := takeReads(false); again != nil {
		t.Errorf("want an empty record, got %d reads", len(again))
	}
}
