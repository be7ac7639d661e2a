// Package delta describes changes of the fields of a Kubernetes object. Objects are decoded JSON whose whole numbers are
// int64.
//
// For example, FieldChange{Path: PathOf("spec", "replicas"), Value: int64(3)} scales an object. Apply makes the change,
// and Smaller returns the same change with 0 and with 1. A FieldChanges lists the changes that suit one field of a sample,
// which package history/values generates.
//
// ValuePair.Split goes the other way: it finds the fields in which two versions of an object differ.
package delta
