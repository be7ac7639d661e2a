package action

// Upgrade applies the current sample over that of the previous release.
type Upgrade struct{ Patch map[string]any }

func (u Upgrade) perform(s *Script) {
	s.emit("upgraded", patchOf(s.current, map[string]any{"spec": u.Patch}))
	s.say("upgrade", "the user applies the current sample")
}
