package state

// MaxWritesPerMinute returns how often a process may repeat a write in a converged cluster. No-op writes have a higher
// limit because they trigger no reconcile: a controller that polls every few seconds may write the same status each time.
func MaxWritesPerMinute(noOp bool) int {
	if noOp {
		return 60
	}
	return 10
}
