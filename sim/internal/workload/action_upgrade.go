package workload

// upgrade applies the current sample over that of the previous release.
type upgrade struct{ patch map[string]any }

func (u upgrade) perform(s *Script) {
	s.emit("upgraded", patchOf(s.current, map[string]any{"spec": u.patch}))
	s.say("upgrade", "the user applies the current sample")
}
