package setup

// CheckGuesses returns an error unless a text is a valid GuessesFile. It needs no operator.
func CheckGuesses(text []byte) error {
	_, err := parseChoices(text)
	return err
}
