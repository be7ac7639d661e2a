package action

// SetStatus is the write of an input's status by that input's own controller, which does not run in the simulation.
type SetStatus struct {
	Input  Input
	Status InputStatus
}

// An InputStatus is one thing that the controller of an input may report.
type InputStatus struct {
	// Name is a short description, such as "Failed" or "not ready".
	Name string
	// Fields are merged into the status.
	Fields map[string]any
	// Regress, if set, is what the controller reports when the object stops working after this status.
	Regress *InputStatus
}

// Results are what the controller of an input reports once it has done its work.
type Results struct {
	// Ready has a value for each result that the operator's code reads. Its Fields are nil if the input cannot get a status.
	Ready InputStatus
	// AreNew reports that neither the input nor a status that only says "ready" has these values.
	AreNew bool
	// Later are the changes of the results that may follow.
	Later []InputStatus
}

func (a SetStatus) perform(s *Script) {
	s.emit("status-written", statusPatchOf(a.Input.Manifest, a.Status.Fields))
	s.vary(a.Input.Manifest, InputState("status: "+a.Status.Name))
	s.say(a.Input.Kind()+"-"+a.Status.Name, "the controller of the %s reports it as %s", a.Input, a.Status.Name)
}

// statusPatchOf returns the event that merges fields into the status of an object.
func statusPatchOf(object map[string]any, status any) event {
	patch := identify(object)
	patch["subresource"], patch["merge"] = "status", map[string]any{"status": status}
	return event{"patch": patch}
}
