package wire

// A Shortcut saves time in a way that a test can observe. A run takes one only with SearchSettings.AllowsShortcuts, and no
// verdict comes from such a run. The value is a clause for the user.
type Shortcut string

// The values of Shortcut.
const (
	PausedLoop  Shortcut = "a controller that loops pauses between its passes"
	RarePolls   Shortcut = "an Eventually or a Consistently polls less often while no object changes"
	CostlierCPU Shortcut = "goroutines that never rest become slower and slower"
)
