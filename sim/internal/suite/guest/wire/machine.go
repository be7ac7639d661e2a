package wire

// MachineSettings say how the clock and the randomness of a suite relate to those of the user's machine.
type MachineSettings struct {
	// StartsToday reports that the user has not chosen the date of the run.
	StartsToday bool
	// Originals, if set, is an empty folder in which the binary keeps the user's files as they were before it changed them.
	// Nothing can undo what a program does, so the first program changes Seeded to RealSecrets.
	Originals  string
	Randomness Randomness
}

// Randomness says which reads of crypto/rand come from the operating system. Their RSA keys come from a search for primes.
type Randomness int

// The values of Randomness.
const (
	// Seeded is for runs whose files stay private, or can be undone.
	Seeded Randomness = iota
	// RealSecrets leaves only the draws to the seed that every suite has, such as those of TLS.
	RealSecrets
	AllReal
)

// OriginalsLog is the file in MachineSettings.Originals that lists the user's files. Each entry has an OriginalKind, an absolute
// path without links, and InputEnd. The copy for an entry is named after the entry's index.
const OriginalsLog = "log"

// An OriginalKind says what was at a path before the suite first changed it.
type OriginalKind byte

// The values of OriginalKind.
const (
	WasAbsent OriginalKind = 'a'
	// WasCopied stands for a file, a link or a folder. The copy of a folder is empty, and its entries follow.
	WasCopied OriginalKind = 'c'
	// WasUncopied stands for a file or folder that is too large to copy, or cannot be read.
	WasUncopied OriginalKind = 'n'
	// IsReport stands for a file of package testing or of Ginkgo, which holds no secret and has no copy.
	IsReport OriginalKind = 'r'
	// IsReplaced follows the entry of a path that the suite removes, or to which it renames another file or folder.
	IsReplaced OriginalKind = 'p'
	// DrewSecret has no path. It says that the suite's own code has drawn numbers from crypto/rand.
	DrewSecret OriginalKind = 's'
	// StoppedBeforeProgram has no path. The run has ended in place of starting a program that could have stored such a secret.
	StoppedBeforeProgram OriginalKind = 'x'
)

// The kinds of Remark about the machine.
const (
	NoDescriptor RemarkKind = "descriptor" // an operation that fails because a socket is in memory
	OwnSignal    RemarkKind = "signal"     // no subject: the suite has sent a signal to itself
	EarlyClock   RemarkKind = "clock"      // the time from which a certificate is valid, which only the real clock has reached
	// ProgramPort has a local address on which a started program may listen, and to which the suite cannot connect.
	ProgramPort RemarkKind = "program-port"
	// ProgramClock has the name of a started program. A control run makes the remark, and not the binary.
	ProgramClock RemarkKind = "program-clock"
	// ConnType has the type of package net that a type assertion has demanded of a simulated connection.
	ConnType RemarkKind = "conn-type"
	// PrivateChange has the base name of a file whose change may have another outcome among the user's own files.
	PrivateChange RemarkKind = "private-change"
)
