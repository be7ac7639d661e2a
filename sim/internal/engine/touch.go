package engine

// VerbTouch is the verb of the step in which another client writes an object without changing it.
const VerbTouch = "touch"

// A Toucher is a Server in which a fault can write concurrently with a process.
type Toucher interface {
	// Touch commits a revision that differs from the current one only in its resourceVersion, and
	// returns that version.
	Touch(Ref) (version uint64, err error)
}

// WriteFirst lets another client write the object of a request just before the request is executed.
// Watches get the event, and the server decides whether the request conflicts.
func (d *Decision) WriteFirst() Outcome {
	r, isRequest := d.apiRequest()
	server, touches := d.engine.cfg.Server.(Toucher)
	if !isRequest || !touches || r.info.Name == "" {
		return d.Run()
	}
	ref := r.ref()
	d.engine.After(Point{Process: User, Verb: VerbTouch, Kind: ref.Kind, Object: ref.Key()}, 0, func() Outcome {
		version, err := server.Touch(ref)
		if err != nil {
			return Outcome{Text: err.Error()}
		}
		d.Applied(0)
		return Outcome{Text: OutcomeOK, Version: version}
	})
	return d.postpone()
}
