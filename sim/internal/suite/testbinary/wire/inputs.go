package wire

// An InputKind begins each entry of the file BinarySettings.InputLog. A name follows, and then InputEnd.
type InputKind byte

// The values of InputKind. Paths are absolute.
const (
	ReadsVariable InputKind = 'v'
	OpensFile     InputKind = 'o' // or a folder
	StatsFile     InputKind = 's'
	// NamesFile precedes OpensFile and StatsFile. Alone, it stands for os.Readlink.
	NamesFile InputKind = 'n'
	// OpensRoot stands for all uses of an os.Root, most of which no hook sees.
	OpensRoot InputKind = 'r'
	// ReadsTimes has no name. It says that the binary has asked for the times of a file that it has not changed.
	ReadsTimes InputKind = 'm'
	// OwnFolder names a temporary file or folder that the run has got for itself, and that is empty at the start.
	OwnFolder InputKind = 't'
	// Unrepeatable says that the log does not cover all that the result depends on. The name is the reason.
	Unrepeatable InputKind = 'u'
)

// InputEnd is a byte that no path and no name of a variable contains.
const InputEnd = "\x00"
