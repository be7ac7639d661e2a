// Package addr has what the patch envtest-ports needs.
package addr

type portCache struct{}

func (portCache) add() (bool, error) { return true, nil }
