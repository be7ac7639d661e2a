// Package keyvalue reads lists whose entries have the form key=value, such as the environment of a process.
package keyvalue

import "strings"

// Last returns the value of the last entry with a key, or "".
func Last(list []string, key string) (value string) {
	for _, entry := range list {
		if rest, ok := strings.CutPrefix(entry, key+"="); ok {
			value = rest
		}
	}
	return value
}
