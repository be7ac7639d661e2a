package bugreport

// HasCredential reports whether a text holds something that has the form of a credential, such as a URL
// with a password.
func HasCredential(text string) bool {
	var r redactor
	r.learnText(text)
	return len(r.dummies) > 0
}

// Redact replaces the credentials in a text: those that the text itself marks as such, and those in some objects, such
// as the values of a Secret or of a variable like API_TOKEN.
func Redact(text string, objects ...map[string]any) string {
	var r redactor
	for _, o := range objects {
		r.learnObject("", o)
	}
	return r.text(text)
}
