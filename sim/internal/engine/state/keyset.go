package state

import (
	"fmt"
	"strings"
)

// A KeySet holds work queue keys, one on each line, so that == compares sets by content. The zero value is empty.
type KeySet string

// With returns a set that also has the given key.
func (s KeySet) With(process, queue, name string) KeySet {
	return s + KeySet(keyLine(process, queue, name))
}

// Has reports whether the set has the given key.
func (s KeySet) Has(process, queue, name string) bool {
	return strings.Contains("\n"+string(s), "\n"+keyLine(process, queue, name))
}

func keyLine(process, queue, name string) string {
	return fmt.Sprintf("%q %q %q\n", process, queue, name)
}
