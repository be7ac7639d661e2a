package bugreport

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// WithoutPublicWords returns copies of some Secrets without the values that hide nothing, such as "type: rabbitmq". Such a value is
// a plain word in the kind or API group of one of the public objects, and its key is not named like a credential.
// Names and images prove nothing, because an operator may have copied a secret into them.
func WithoutPublicWords(secrets, public []map[string]any) (all []map[string]any) {
	known := names{words: map[string]bool{}}
	for _, o := range public {
		known.learnWords(jsonobj.String(o, "kind"), jsonobj.String(o, "apiVersion"))
	}
	for _, secret := range secrets {
		data := maps.Clone(jsonobj.Map(secret, "data"))
		maps.DeleteFunc(data, func(key string, value any) bool {
			decoded, isValid := decodeBase64(scalar(value))
			return isValid && !isCredentialKey(key) && known.isOrdinary(decoded)
		})
		all = append(all, jsonobj.WithKey(secret, "data", data))
	}
	return all
}
