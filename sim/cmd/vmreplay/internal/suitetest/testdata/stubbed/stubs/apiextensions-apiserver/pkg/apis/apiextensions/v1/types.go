package v1

type CustomResourceDefinition struct {
	Spec struct {
		Group string
		Names struct{ Kind string }
	}
}
