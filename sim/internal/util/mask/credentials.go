package mask

import (
	"regexp"
	"slices"
	"strings"
)

// secretWord matches the end of a name whose value is a credential. A name that ends in "secret" alone usually
// refers to a Secret.
const secretWord = `(?:password|passwd|passphrase|[_.-]pass|pwd|token|(?:api|access|private|secret|license|encryption)[_-]?key|(?:client|_)[_-]?secret|authorization)`

var (
	credentialField = regexp.MustCompile(`(?i)` + secretWord + `$`)
	credentialName  = regexp.MustCompile(`(?i)passw|passphrase|secret|token|credential|authorization|(api|access|private|license|encryption)key|(^|[_.-])(key|auth|pass|pwd|pat|jwt|dsn|creds|cookie|salt)([_.-]|$)`)
	// sourceName matches the other names of the files and programs that give out credentials.
	sourceName = regexp.MustCompile(`(?i)askpass|kubeconfig|netrc`)
	// settingName matches the names that only configure a credential, such as WEBHOOK_SECRET_NAME.
	settingName = regexp.MustCompile(`(?i)[_.-](name|namespace|file|path|dir|ref|ttl|timeout|interval|mode|type|enabled)$|token[_.-]url$`)
	// harmless matches values that hide nothing and whose replacement would make a manifest invalid.
	harmless = regexp.MustCompile(`(?i)^(true|false|yes|no|on|off|null|none|nil|\d{0,5}|<[^>]*>|\*+|x+|\.+|\$\(\w+\)|\$\{\w+\}|redacted\d*)$`)

	// credentials match text whose last group is a credential.
	credentials = []*regexp.Regexp{
		regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(.+?)(?:-----END|$)`),
		regexp.MustCompile(`://[^\s/:@"]*:([^\s/"]+)@`),
		regexp.MustCompile(`[\w-]+:([^\s/":]+)@(?:tcp|unix)\(`),
		regexp.MustCompile(`\b(?:[Bb]earer|Basic) +([\w.~+/-]*[\d=A-Z][\w.~+/=-]{6,}|[\w.~+/=-]{16,})`),
		regexp.MustCompile(`\b(eyJ[\w-]{8,}\.[\w-]{4,}(?:\.[\w-]*)?|(?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-|sk_live_|hvs\.)[\w-]{16,}|(?:AKIA|ASIA)[A-Z0-9]{16}|AIza[\w-]{35})`),
		regexp.MustCompile(`(?i)` + secretWord + `"?(?:=|: ?)"((?:[^"\\]|\\.)+)`),
		regexp.MustCompile(`(?i)` + secretWord + `(?:\\")?(?:=|: ?)(?:\\"|')([^"'\\]+)`),
		regexp.MustCompile(`(?i)(?:` + secretWord + `|[?&]sig(?:nature)?)=([^\s"'\\&,;]+)`),
		// After a colon or a space, a word without a digit is more likely the rest of a sentence.
		regexp.MustCompile(`(?i)(?:` + secretWord + `: ?|--[\w-]*` + secretWord + ` )([^\s"'\\,;:/]*\d[^\s"'\\,;:]*)(?:$|[\s"'\\,;])`),
	}
)

// IsCredentialName reports whether the name of a variable, a flag or a key of a Secret is that of a credential, as
// GITHUB_TOKEN, db-pass and tls.key are.
func IsCredentialName(name string) bool {
	return credentialName.MatchString(name) && !settingName.MatchString(name)
}

// IsCredentialField is IsCredentialName for the field of an object, where "key" and "secret" only refer to a Secret.
func IsCredentialField(name string) bool { return credentialField.MatchString(name) }

// LeadsToCredential reports whether a variable may name a file, socket or program that gives out a credential, as
// KUBECONFIG, SSH_AUTH_SOCK and AWS_WEB_IDENTITY_TOKEN_FILE do.
func LeadsToCredential(name string) bool {
	return credentialName.MatchString(name) || sourceName.MatchString(name)
}

// IsHarmless reports whether a value hides nothing, whatever its name.
func IsHarmless(value string) bool { return harmless.MatchString(value) }

var credentialHints = []string{"key", "@", "bearer", "basic", "eyj", "gh", "github_", "glpat", "xox", "sk_", "hvs.", "akia", "asia", "aiza", "pass", "pwd", "token", "secret", "authorization", "sig"}

// MayHoldCredential spares most text the regular expressions.
func MayHoldCredential(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(credentialHints, func(hint string) bool { return strings.Contains(lower, hint) })
}

// CredentialsIn returns the values that a text itself marks as credentials, such as the password of a URL.
func CredentialsIn(text string) (values []string) {
	if !MayHoldCredential(text) {
		return nil
	}
	for _, pattern := range credentials {
		for _, m := range pattern.FindAllStringSubmatch(text, -1) {
			if !IsHarmless(m[1]) {
				values = append(values, m[1])
			}
		}
	}
	return values
}

// ReplaceCredentials replaces the values that CredentialsIn finds.
func ReplaceCredentials(text string, replace func(value string) string) string {
	if !MayHoldCredential(text) {
		return text
	}
	for _, pattern := range credentials {
		for _, m := range slices.Backward(pattern.FindAllStringSubmatchIndex(text, -1)) {
			if value := text[m[2]:m[3]]; !IsHarmless(value) {
				text = text[:m[2]] + replace(value) + text[m[3]:]
			}
		}
	}
	return text
}
