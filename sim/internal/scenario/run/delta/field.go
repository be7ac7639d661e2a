package delta

// A FieldChanges holds the changes that can be made to one field of a sample. The sample with any one of
// them applied can be created. Each replaces the field's whole value.
type FieldChanges struct {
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
	Values []FieldChange
	// Enumerated is set if the schema lists the values of the field.
	Enumerated bool
	// Zero sets "", 0, false, [] or {}. It is nil if that is invalid or is the sample's value.
	Zero *FieldChange
	// Minimal sets a struct, or a list of one struct, that has only its required fields.
	Minimal *FieldChange
	// Grow and Shrink set a list or map that has one entry more, or one less, than the sample's
	// value if Present, and else than Values[0]. Shrink removes the last entry, which may be the
	// only one.
	Grow, Shrink *FieldChange
	// Bad are values that are valid but cannot work.
	Bad []Bad
	// Source is where Values[0] comes from.
	Source ValueSource
	// Embedded is set if the field is a part of one of Kubernetes' types, such as the resources of a claim's spec.
	Embedded bool
	// Default and Description are those of the schema.
	Default     any
	Description string
}

// A ValueSource says where a value comes from.
type ValueSource string

// The sources of values, from the most to the least reliable.
const (
	FromRepository  ValueSource = "repository"  // a sample, a document or a test
	FromCode        ValueSource = "code"        // a label or annotation that the operator reads
	FromDescription ValueSource = "description" // the field's example or description
	FromShape       ValueSource = "shape"       // the field has the shape or the name of one of Kubernetes'
	FromType        ValueSource = "type"        // the field's name, type, format, pattern and bounds
	// Guessed is the name of something that cannot be created, so the value may not work.
	Guessed ValueSource = "guess"
)

// A Bad is a valid change that cannot work.
type Bad struct {
	FieldChange
	Reason Flaw
}

// A Flaw says why a value cannot work. It completes "the value ...".
type Flaw string

// The reasons of Bad values.
const (
	FitsNoNode     Flaw = "fits no node"
	NoSuchImage    Flaw = "names an image that does not exist"
	NoSuchSecret   Flaw = "names a Secret that does not exist"
	NoSuchConfig   Flaw = "names a ConfigMap that does not exist"
	NoSuchStorage  Flaw = "names a StorageClass that does not exist"
	NoSuchReferent Flaw = "names something that does not exist"
)

// A SkippedField is a field for which there are no values.
type SkippedField struct {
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
