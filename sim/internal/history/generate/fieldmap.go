package generate

// A FieldMap says what each field of each kind does. A Tracer fills it.
type FieldMap struct {
	Kinds []KindTable `json:"kinds"`
}

// A KindTable has the fields of one sample.
type KindTable struct {
	Name   string     `json:"kind"`
	Fields []FieldRow `json:"fields"`
	// Untraced is the number of fields for which no time was left.
	Untraced int `json:"untraced,omitempty"`
}

// A FieldRow says what one value of a field did.
type FieldRow struct {
	Path string `json:"path"`
	// Value is the value that was tried, or nil if none was.
	Value  any         `json:"value,omitempty"`
	Effect FieldEffect `json:"effect"`
	// With are the other fields that had to change, because they enable this one or the schema requires them.
	With []Sibling `json:"with,omitempty"`
	// Places are what the value changes, if the effect is AffectsObjects.
	Places []Landing `json:"places,omitempty"`
	// Edit says what becomes of an edit of an existing object. It is "" if the field has no known effect.
	Edit EditEffect `json:"edit,omitempty"`
	// RestartsPods and Undone are nil unless the edit is applied. Undone reports that the earlier state comes back when
	// the edit is taken back, and is nil if the API server rejects that.
	RestartsPods *bool `json:"restartsPods,omitempty"`
	Undone       *bool `json:"undone,omitempty"`
	// Note says why the effect is UnknownEffect or NoEffect.
	Note string `json:"note,omitempty"`
}

// A Sibling is a field with the value that another field needs. The value is nil if the field must be absent.
type Sibling struct {
	Path  string `json:"path"`
	Value any    `json:"value"`
}

// A Landing is a field of an object, or a whole object that exists only with the value or only without it.
type Landing struct {
	Kind  string `json:"kind"`
	Name  string `json:"name"`
	Field string `json:"field,omitempty"`
	// Line is the line of a text that the value changes.
	Line string `json:"line,omitempty"`
}

// A FieldEffect is the sort of thing that a field changes.
type FieldEffect string

// The effects.
const (
	AffectsObjects  FieldEffect = "objects"  // children, or the status
	AffectsCalls    FieldEffect = "calls"    // the calls to other systems
	AffectsDeletion FieldEffect = "deletion" // what happens when the object is deleted
	AffectsTiming   FieldEffect = "timing"   // the operator's timers
	NoEffect        FieldEffect = "none"
	UnknownEffect   FieldEffect = "unknown"
)

// An EditEffect is what becomes of an edit.
type EditEffect string

// What can become of an edit.
const (
	EditApplied    EditEffect = "applied"
	EditNotApplied EditEffect = "not-applied" // only a new object shows the effect
	EditRejected   EditEffect = "rejected"
)
