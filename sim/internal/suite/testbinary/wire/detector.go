package wire

import "strconv"

// EnvDetector holds the options of Go's race detector.
const EnvDetector = "GORACE"

// DetectorSettings say how package suite has set EnvDetector.
type DetectorSettings struct {
	// UserOptions is the value that the variable had before.
	UserOptions string
	// Log is the option log_path in the run of a search, and otherwise empty.
	Log string
}

// LogOf returns the file to which the detector of a process writes.
func (s DetectorSettings) LogOf(pid int) string { return s.Log + "." + strconv.Itoa(pid) }

// A DetectorOutput is a part of the detector's log that consists of whole reports.
type DetectorOutput struct {
	Text string
	// End is the offset in the log at which the part ends.
	End int64
}
