package bugreport

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// WithoutPublicWords returns copies of some Secrets without the values that hide nothing, such as "type: rabbitmq". Such a value is
// a plain word in the name, kind, API group or image of one of the public objects, and its key is not named like a credential.
func WithoutPublicWords(secrets, public []map[string]any) (all []map[string]any) {
	var known names
	for _, o := range public {
		known.learn(o)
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
