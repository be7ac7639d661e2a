package isolation

import "testing"

func TestOnlyATrueValueIsConsent(t *testing.T) {
	for value, want := range map[string]bool{"1": true, "true": true, "": false, "0": false, "false": false, "maybe": false} {
		t.Setenv(EnvConsent, value)
		if HasConsent() != want {
			t.Errorf("%q: expected the consent %t", value, want)
		}
	}
}
