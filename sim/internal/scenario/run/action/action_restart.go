package action

// Restart is a restart of the operator's process.
type Restart struct{}

// Every history ends with a restart after convergence, so only a restart while the operator is still
// working needs a history of its own.
var _ = register(func(s *Subject) (all []Proposal) {
	for _, after := range s.Work {
		all = append(all, Proposal{History: History{Steps: []Step{{Action: Restart{}, After: after}}}, Priority: Timings})
	}
	return all
})

func (Restart) perform(s *Script) {
	for _, process := range s.target.Processes {
		s.emit("restarted", event{"restart": process})
	}
	s.say("restart", "the operator restarts")
}
