package delta

// A Field holds the changes that can be made to one field of a sample. The sample with any one of
// them applied can be created. Each replaces the field's whole value.
type Field struct {
	Path Path
	// Present is set if the sample has the field.
	Present bool
	// Required is set if the field cannot be removed from its parent.
	Required bool
	// Immutable is set if validation refuses to update the field to any of Values, or if its
	// description says that it is immutable.
	Immutable bool
	// Values are one to three good values, or all values of an enum, the best first. They differ
	// from the sample's, and from the default unless no other value exists.
	Values []Change
	// Enumerated is set if the schema lists the values of the field.
	Enumerated bool
	// Zero sets "", 0, false, [] or {}. It is nil if that is invalid or is the sample's value.
	Zero *Change
	// Minimal sets a struct, or a list of one struct, that has only its required fields.
	Minimal *Change
	// Grow and Shrink set a list or map that has one entry more, or one less, than the sample's
	// value if Present, and else than Values[0]. Shrink removes the last entry, which may be the
	// only one.
	Grow, Shrink *Change
	// Bad are values that are valid but cannot work.
	Bad []Bad
	// Source is where Values[0] comes from.
	Source Source
	// Embedded is set if the field is a part of one of Kubernetes' types, such as the resources of a claim's spec.
	Embedded bool
	// Default and Description are those of the schema.
	Default     any
	Description string
}

// A Source says where a value comes from.
type Source string

// The sources of values, from the most to the least reliable.
const (
	FromRepository  Source = "repository"  // a sample, a document or a test
	FromCode        Source = "code"        // a label or annotation that the operator reads
	FromDescription Source = "description" // the field's example or description
	FromShape       Source = "shape"       // the field has the shape or the name of one of Kubernetes'
	FromType        Source = "type"        // the field's name, type, format, pattern and bounds
	// Guessed is the name of something that cannot be created, so the value may not work.
	Guessed Source = "guess"
)

// A Bad is a valid change that cannot work.
type Bad struct {
	Change
	Reason Reason
}

// A Reason says why a value cannot work. It completes "the value ...".
type Reason string

// The reasons of Bad values.
const (
	FitsNoNode     Reason = "fits no node"
	NoSuchImage    Reason = "names an image that does not exist"
	NoSuchSecret   Reason = "names a Secret that does not exist"
	NoSuchConfig   Reason = "names a ConfigMap that does not exist"
	NoSuchStorage  Reason = "names a StorageClass that does not exist"
	NoSuchReferent Reason = "names something that does not exist"
)

// A Skipped is a field for which there are no values.
type Skipped struct {
	Path   Path
	Reason SkipReason
}

// A SkipReason says why a field has no values.
type SkipReason string

// The reasons to skip a field.
const (
	NoSchema      SkipReason = "neither the schema nor an example describes its content"
	NoValidValue  SkipReason = "no generated value is valid"
	NoUsableValue SkipReason = "no value is known to work in the simulated cluster"
	TooDeep       SkipReason = "it is nested too deeply"
	TooMany       SkipReason = "the schema has too many fields"
	InvalidSample SkipReason = "the sample is not valid"
)
