package apifault

import "strconv"

// A Point names the request or event at which a fault applies. It has the fields of engine.Point, which explains them,
// so each of the two types converts to the other. Saved schedules and run hashes depend on the text of a Point.
type Point struct {
	Process string
	Verb    string
	Kind    string
	Object  string
	Detail  string
	N       int
}

// VerbDeliver is the verb of a watch event.
const VerbDeliver = "deliver"

func (p Point) String() string { return string(p.Append(nil)) }

// Append appends the whole text: "web-controller: get Pod default/web #1".
func (p Point) Append(to []byte) []byte {
	to = p.AppendName(to)
	to = append(to, " #"...)
	return strconv.AppendInt(to, int64(p.N), 10)
}

// AppendName appends the text without the number.
func (p Point) AppendName(to []byte) []byte {
	to = append(to, p.Process...)
	to = append(to, ": "...)
	return p.AppendAction(to)
}

// AppendAction appends the text without the process and the number.
func (p Point) AppendAction(to []byte) []byte {
	to = append(to, p.Verb...)
	for _, word := range [...]string{p.Kind, p.Object, p.Detail} {
		if word != "" {
			to = append(to, ' ')
			to = append(to, word...)
		}
	}
	return to
}

// IsWrite reports whether an API verb modifies objects.
func IsWrite(verb string) bool {
	switch verb {
	case "create", "update", "patch", "delete", "deletecollection":
		return true
	}
	return false
}
