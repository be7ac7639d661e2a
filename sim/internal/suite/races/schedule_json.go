package races

import (
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// DivideFaults returns the entry's faults of the resource version as the points of their writes, and its other faults. A stored
// schedule cannot hold the former, because each of its items needs a delay or an effect.
func (e FaultedTest) DivideFaults() (writes []string, others fault.Schedule) {
	for _, f := range e.Faults {
		if write, isOfVersion := suite.WriteAfterDigit(f); isOfVersion {
			writes = append(writes, write)
		} else {
			others = append(others, f)
		}
	}
	return writes, others
}

// An encodedTest is a FaultedTest in JSON.
type encodedTest struct {
	Name   string
	Faults fault.Schedule `json:",omitempty"`
	Digits []string       `json:",omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (e FaultedTest) MarshalJSON() ([]byte, error) {
	writes, others := e.DivideFaults()
	return json.Marshal(encodedTest{e.Name, others, writes})
}

// UnmarshalJSON implements json.Unmarshaler.
func (e *FaultedTest) UnmarshalJSON(text []byte) error {
	var encoded encodedTest
	if err := json.Unmarshal(text, &encoded); err != nil {
		return err
	}
	*e = FaultedTest{Name: encoded.Name, Faults: encoded.Faults}
	for _, write := range encoded.Digits {
		e.Faults = append(e.Faults, suite.DigitBefore(write))
	}
	return nil
}
