package oracle

// A Breach describes one difference that the oracle of a contract has found.
type Breach struct {
	// Mistake tells the mistakes of one oracle and one kind apart. The IDs of findings digest it.
	Mistake string
	// Kind, if set, is the kind that the mistake belongs to, in place of the subject's. The wrong object may only
	// accompany the subject, for example.
	Kind string
	// Affects, if set, is the field that a finding lists if the same mistake has shown in another field before.
	Affects string
	// Title names the mistake, Effect says what is wrong in the cluster, and Remedy how that is usually fixed.
	Title, Effect, Remedy string
	// RejectingFixes reports that a schema or a webhook which rejects the user's edit is a fix too.
	RejectingFixes bool
	// Evident reports that the operator's requests show the breach, whatever other systems would have answered.
	Evident bool
	// Harm, if set, replaces that of the oracle's Traits.
	Harm Harm
	// Culprit says which line of the operator a diagnosis marks.
	Culprit Culprit
	// Unconfirmable, if set, says why no run on real servers can show the breach.
	Unconfirmable string
}

// A Culprit is the place in the operator's code at which a breach arises.
type Culprit int

// The culprits. Each is about the object and the field of the breach's difference.
const (
	// LastWrite is the last write of the object, which leaves it wrong.
	LastWrite Culprit = iota
	// LastAssignment is the assignment of the field in the reconcile of that write.
	LastAssignment
	// SpecWrite is the last write of the object that is not for its status.
	SpecWrite
	// FieldWrite is the last write that changes the field.
	FieldWrite
	// Creator is the code that creates the object. Without a field, it is the branch that keeps that code from running again.
	Creator
	// Webhook is the assignment of the field during admission.
	Webhook
	// ErrorOrigin is where the error arises with which the last reconcile fails.
	ErrorOrigin
	// RejectedWrite is the first write of the object that the API server rejects as invalid.
	RejectedWrite
	// NoCulprit means that no line of a run is at fault. The oracle's plan may know one: see BreachEvidence.
	NoCulprit
)

// IsContract reports whether the named oracle is that of a contract.
func IsContract(name string) bool { return named(name).Describe != nil }

// BreachOf describes a difference that the named oracle has found. The result is zero unless the oracle is that of a contract.
func BreachOf(name string, d Difference) Breach {
	if describe := named(name).Describe; describe != nil {
		return describe(d)
	}
	return Breach{}
}
