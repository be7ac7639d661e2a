package stages

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// document is the supported part of KWOK's Stage format.

type document struct {
	metav1.TypeMeta `json:",inline"`
	Metadata        metav1.ObjectMeta `json:"metadata"`
	Spec            spec              `json:"spec"`
	Status          any               `json:"status"`
}

type spec struct {
	ResourceRef struct {
		APIGroup string `json:"apiGroup"` // "v1", "apps/v1"
		Kind     string `json:"kind"`
	} `json:"resourceRef"`
	Selector   *selector   `json:"selector"`
	Weight     int         `json:"weight"`
	WeightFrom *expression `json:"weightFrom"`
	Delay      struct {
		Duration   *int64      `json:"durationMilliseconds"`
		From       *expression `json:"durationFrom"`
		Jitter     *int64      `json:"jitterDurationMilliseconds"`
		JitterFrom *expression `json:"jitterDurationFrom"`
	} `json:"delay"`
	Next      *next  `json:"next"`
	Steps     []step `json:"steps"`
	Immediate bool   `json:"immediateNextStage"`
}

type selector struct {
	MatchLabels      map[string]string `json:"matchLabels"`
	MatchAnnotations map[string]string `json:"matchAnnotations"`
	MatchExpressions []requirement     `json:"matchExpressions"`
}

// A requirement tests whether an expression has a result, or whether the result is among some
// values.
type requirement struct {
	jq
	CEL *expressionText `json:"cel"`
	JQ  *jq             `json:"jq"`
}

type jq struct {
	Key      string   `json:"key"`
	Operator string   `json:"operator"`
	Values   []string `json:"values"`
}

// An expression computes a value from an object. The field ExpressionFrom also holds a jq
// expression.
type expression struct {
	ExpressionFrom string          `json:"expressionFrom"`
	JQ             *expressionText `json:"jq"`
	CEL            *expressionText `json:"cel"`
}

type expressionText struct {
	Expression string `json:"expression"`
}

// next is KWOK's older format for a Stage's actions, which run in the order of these fields.
type next struct {
	Event             *event      `json:"event"`
	Finalizers        *finalizers `json:"finalizers"`
	Delete            bool        `json:"delete"`
	StatusTemplate    string      `json:"statusTemplate"`
	StatusSubresource *string     `json:"statusSubresource"`
	StatusPatchAs     any         `json:"statusPatchAs"`
	Patches           []patch     `json:"patches"`
}

// steps converts the actions from KWOK's older format (next) to the newer one, a list of steps.
func (n *next) steps() []step {
	all := []step{{Event: n.Event, Finalizers: n.Finalizers, Delete: n.Delete}}
	if n.StatusTemplate != "" {
		status := patch{Root: "status", Subresource: "status", Template: n.StatusTemplate}
		if n.StatusSubresource != nil {
			status.Subresource = *n.StatusSubresource
		}
		all = append(all, step{Patch: &status})
	}
	for i := range n.Patches {
		all = append(all, step{Patch: &n.Patches[i]})
	}
	return all
}

type step struct {
	Event      *event      `json:"event"`
	Finalizers *finalizers `json:"finalizers"`
	Delete     bool        `json:"delete"`
	Patch      *patch      `json:"patch"`
	Apply      *patch      `json:"apply"` // may create or change a different object
}

type event struct {
	Type    string `json:"type"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

type finalizers struct {
	Add    []finalizer `json:"add"`
	Remove []finalizer `json:"remove"`
	Empty  bool        `json:"empty"`
}

type finalizer struct {
	Value string `json:"value"`
}

type patch struct {
	Subresource   string `json:"subresource"`
	Root          string `json:"root"`
	Template      string `json:"template"`
	Type          string `json:"type"` // json, merge, strategic or apply
	Impersonation any    `json:"impersonation"`
}
