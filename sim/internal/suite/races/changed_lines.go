package races

// ChangedLines are the lines First to Last of a file in the working tree. File is relative to the suite's module, as in a stack.
// If the change has only removed lines, First and Last are the lines around the gap.
type ChangedLines struct {
	File        string
	First, Last int
}
