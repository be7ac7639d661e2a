package wire

// A TempChange begins each entry of the file MachineSettings.TempLog. An absolute path without links follows, and then InputEnd.
// The log covers the entries that a run adds to the user's temporary folder, and all that the run puts into those.
type TempChange byte

// The values of TempChange.
const (
	// AddsEntry is a new file or folder directly in the temporary folder.
	AddsEntry TempChange = 'e'
	// AddsUniqueEntry is the same, with a name from os.CreateTemp or os.MkdirTemp.
	AddsUniqueEntry TempChange = 'u'
	// AddsBelowEntry is a new file or folder within such an entry.
	AddsBelowEntry TempChange = 'b'
	// AddsLink follows one of those if the file is a symbolic link.
	AddsLink TempChange = 'l'
	// RemovesEntry says that an entry is gone. Another process may take its name afterwards.
	RemovesEntry TempChange = 'r'
)
