package realtime

import (
	"net/http"
	"strings"
)

// impersonateUser is the header field that names the user of a request.
const impersonateUser = "Impersonate-User"

// impersonationPrefix begins the fields for the user, and for its groups, UID and extras.
const impersonationPrefix = "Impersonate-"

// valueSeparator joins the values of a repeated header field, because the engine keeps one text for each name. No
// value can contain it.
const valueSeparator = "\n"

// impersonationFields returns the fields with which a request acts as another user, in the form that Plane.Do takes.
func impersonationFields(h http.Header) map[string]string {
	fields := map[string]string{}
	for name, values := range h {
		if strings.HasPrefix(name, impersonationPrefix) && h.Get(impersonateUser) != "" {
			fields[name] = strings.Join(values, valueSeparator)
		}
	}
	return fields
}

// headerOf returns the header that has the given fields, without the empty ones.
func headerOf(fields map[string]string) http.Header {
	h := http.Header{}
	for name, values := range fields {
		if values != "" {
			h[http.CanonicalHeaderKey(name)] = strings.Split(values, valueSeparator)
		}
	}
	return h
}
