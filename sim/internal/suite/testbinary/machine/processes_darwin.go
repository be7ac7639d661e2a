package machine

// becomeSubreaper does nothing, because macOS gives every orphan to launchd.
func becomeSubreaper() {}

// yieldProcessor is never needed, because macOS does not show pending signals.
func yieldProcessor() {}
