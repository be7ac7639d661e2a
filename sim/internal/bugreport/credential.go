package bugreport

// HasCredential reports whether a text holds something that has the form of a credential, such as a URL
// with a password.
func HasCredential(text string) bool {
	var r redactor
	r.learnText(text)
	return len(r.dummies) > 0
}
