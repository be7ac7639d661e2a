package wire

// A PlanPart is a part of what the binary of a plain run is going to run. One field is set.
type PlanPart struct {
	// GoTests names all top-level tests and examples of the binary, whatever its flags select.
	GoTests []string `json:",omitempty"`
	// Flags holds the values of SelectingFlags as "-name=value", once the binary has parsed them. A TestMain may have set others
	// than those of the command line.
	Flags []string `json:",omitempty"`
	// Specs holds the specs that Ginkgo's filters have selected.
	Specs []Test `json:",omitempty"`
	// Division is reported by a binary that has a Share.
	Division *TestDivision `json:",omitempty"`
}

// SelectingFlags names the flags that decide which Go tests run.
var SelectingFlags = []string{"test.run", "test.skip", "test.list", "test.count"}
