package main

import (
	"strings"
	"testing"
)

func TestObjectsHaveManagedFields(t *testing.T) {
	expect(t, strings.Fields("run testdata/managed.yaml --repeat 2"), exitOK)
	if out := expect(t, strings.Fields("show testdata/managed.yaml"), exitOK); strings.Contains(out, "fieldsV1") {
		t.Errorf("want a timeline without managedFields, got\n%s", out)
	}
	// Tracking the fields must not draw from the random source that jitters an election.
	expect(t, strings.Fields("run scenarios/ovn/leader-election.yaml --variant both --repeat 2"), exitOK)
}
