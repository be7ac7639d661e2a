package wire

// MachineSettings say how the clock, the randomness and the temporary folder of a suite relate to those of the user's machine.
type MachineSettings struct {
	// StartsToday reports that the user has not chosen the date of the run.
	StartsToday bool
	// SecretsReport is set in a plain run. It names an empty file, in which the binary keeps at most one of the texts below.
	SecretsReport string
	// HasRealSecrets makes the suite's own draws real from the start. Otherwise they follow the seed until the suite changes a
	// user's file or starts a program. The draws that every suite has, such as those of TLS, always follow the seed.
	HasRealSecrets bool
	// HasRealKeys makes the keys of envtest's certificates real too. It needs HasRealSecrets.
	HasRealKeys bool
	// TempDir is the user's value of TMPDIR, which may be "". The binary starts with a folder of the run's own in that variable.
	TempDir string
	// TempLog is set if the run writes the user's real files. It names a new file for entries that begin with a TempChange.
	TempLog string
}

// The contents of MachineSettings.SecretsReport.
const (
	// DrewSeededSecret says that the suite has drawn a number from the seed, and has had no lasting effect.
	DrewSeededSecret = "seeded"
	// HadLastingEffect says that the suite has changed a user's file or started a program, and has drawn no number.
	HadLastingEffect = "lasting"
	// DrewRealSecret says that the suite has drawn a number that does not follow the seed.
	DrewRealSecret = "real"
	// StoppedWithSecret says that the run has ended in place of its first lasting effect, which could have stored a seeded secret.
	StoppedWithSecret = "stopped"
)

// The kinds of Remark about the machine.
const (
	NoDescriptor RemarkKind = "descriptor" // an operation that fails because a socket is in memory
	EarlyClock   RemarkKind = "clock"      // the time from which a certificate is valid, which only the real clock has reached
	// ProgramPort has a local address on which a started program may listen, and to which the suite cannot connect.
	ProgramPort RemarkKind = "program-port"
	// ConnType has the type of package net that a type assertion has demanded of a simulated connection.
	ConnType RemarkKind = "conn-type"
	// PrivateChange has the base name of a file whose change may have another outcome among the user's own files.
	PrivateChange RemarkKind = "private-change"
	// RealDraws has no subject. The host adds it after DrewRealSecret.
	RealDraws RemarkKind = "draws"
)
