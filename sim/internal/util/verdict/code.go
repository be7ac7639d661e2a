package verdict

// A Code is an exit code. Other packages get one from a Record or from the functions below, and the zero value is "no verdict".
type Code struct {
	isSet  bool
	number int
}

// The exit codes that the manual documents.
const (
	numberPassed    = 0
	numberFailed    = 1
	numberBadInput  = 2
	numberNoVerdict = 3
)

func codeOf(number int) Code { return Code{isSet: true, number: number} }

// Int returns the argument for os.Exit.
func (c Code) Int() int {
	if !c.isSet {
		return numberNoVerdict
	}
	return c.number
}

// Done returns the code of a command that tests nothing and has done its work, such as vmreplay list.
func Done() Code { return codeOf(numberPassed) }

// Relay returns the code of a process that stands in for another program, such as the go command under vmreplay test.
// The number is the exit code of that program.
func Relay(number int) Code { return codeOf(number) }

// Signaled returns the code with which a shell reports a process that a signal has ended.
func Signaled(signal int) Code { return codeOf(128 + signal) }
