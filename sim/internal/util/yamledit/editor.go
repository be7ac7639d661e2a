package yamledit

import "go.yaml.in/yaml/v3"

// An Editor is a file system whose scenario is edited after it has been parsed, so that messages keep the lines of the file.
type Editor interface {
	// Edit reports whether it has changed the document.
	Edit(root *yaml.Node) (changed bool, _ error)
}

// Place gives the nodes below n that have no position that of at, for messages about them.
func Place(n, at *yaml.Node) {
	if n.Line == 0 {
		n.Line, n.Column = at.Line, at.Column
	}
	for _, child := range n.Content {
		Place(child, n)
	}
}
