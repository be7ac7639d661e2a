package secretdata

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

var unnumbered = label(func(string, any) string { return Hidden })

// Bodies returns the bodies of a request for a kind and of its response. A body about Secrets that is not JSON, such as
// protobuf or the YAML of an apply, is left out.
func Bodies(kind string, x *engine.Exchange) (request, response []byte) {
	isSecret := kind == Kind
	isSecretPatch := isSecret && x.Method == http.MethodPatch
	request = rewrite(x.Body, isSecret, func(body any) any {
		if operations, isList := body.([]any); isList && isSecret {
			return jsonPatch(operations)
		}
		return unnumbered.value("", body, isSecret)
	})
	response = rewrite(x.Answer, isSecret, func(body any) any {
		if status, _ := body.(map[string]any); isSecretPatch && mayQuotePatch(status) {
			return withoutMessages(status)
		}
		return unnumbered.value("", body, isSecret)
	})
	return request, response
}

// rewrite applies hide to a body that may hold a Secret.
func rewrite(body []byte, isSecret bool, hide func(any) any) []byte {
	if !isSecret && !bytes.Contains(body, []byte(Kind)) {
		return body
	}
	var value any
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	err := d.Decode(&value)
	switch {
	case err != nil && isSecret:
		return nil
	case !isSecret && !embedsSecret(value):
		return body
	}
	text, _ := json.Marshal(hide(value)) // it came from JSON
	return text
}

// jsonPatch hides the value of each operation as if it stood at its path in a Secret.
func jsonPatch(operations []any) []any {
	out := make([]any, len(operations))
	for i, item := range operations {
		operation, isObject := item.(map[string]any)
		switch {
		case !isObject:
			out[i] = Hidden
		case operation["value"] == nil:
			out[i] = operation
		default:
			out[i] = jsonobj.WithKey(operation, "value", valueAt(jsonobj.String(operation, "path"), operation["value"]))
		}
	}
	return out
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

func valueAt(pointer string, value any) any {
	if !strings.HasPrefix(pointer, "/") {
		return Hidden
	}
	keys := strings.Split(pointer[1:], "/")
	for i, key := range keys {
		keys[i] = pointerEscapes.Replace(key)
	}
	secret := map[string]any{keys[len(keys)-1]: value}
	for _, key := range slices.Backward(keys[:len(keys)-1]) {
		secret = map[string]any{key: secret}
	}
	if shown := jsonobj.Field(unnumbered.object("", secret, true), keys...); shown != nil {
		return shown
	}
	return Hidden
}

// mayQuotePatch reports whether a response may be the error for a patch that gives no valid object. The API server
// quotes the whole patched object in that error.
func mayQuotePatch(response map[string]any) bool {
	isAboutRequest := slices.Contains([]string{"NotFound", "Conflict", "Forbidden"}, jsonobj.String(response, "reason"))
	return response["kind"] == "Status" && !isAboutRequest
}

func withoutMessages(status map[string]any) map[string]any {
	out := jsonobj.WithKey(status, "message", Hidden)
	delete(out, "details")
	return out
}
