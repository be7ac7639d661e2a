package checkout

import (
	_ "embed"
	"slices"
)

//go:embed ownership.schema.json
var ownershipSchema []byte

// JSONSchema returns the JSON schema of the output of Ownership.JSON.
func JSONSchema() []byte { return slices.Clone(ownershipSchema) }
