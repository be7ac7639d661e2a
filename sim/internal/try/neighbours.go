package try

import "github.com/vmreplay/vmreplay/sim"

// absentComponent names the program that does not run and that the end of a run waits for, or returns "".
func (s *session) absentComponent(*sim.Result) string { return "" }
