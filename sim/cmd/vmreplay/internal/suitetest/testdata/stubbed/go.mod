module operator.example

go 1.25

require (
	k8s.io/client-go v0.30.0
	sigs.k8s.io/controller-runtime v0.22.0
	sigs.k8s.io/json v0.1.0
)

replace (
	k8s.io/client-go => ./stubs/client-go
	sigs.k8s.io/controller-runtime => ./stubs/controller-runtime
	sigs.k8s.io/json => ./stubs/json
)
