// Package implemented lets a fake or a database state what it implements, and finds the inputs that it would ignore.
//
// A SupportStatement is positive: it names the fields that the component honours, and those that are only data for it. Every other
// field is a FieldGap, including one that a newer API adds. For example, a fake storage driver declares
//
//	var _ = implemented.ByFake("volumes", implemented.Subtree{
//		Kind: "PersistentVolumeClaim", At: "spec",
//		Fields: implemented.FieldSet{Honoured: []string{"accessModes", "resources"}},
//	})
//
// A claim with spec.dataSource then has a gap. Package checklint turns gaps into warnings.
package implemented
