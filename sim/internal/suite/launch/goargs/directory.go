package goargs

import (
	"fmt"
	"os"
	"strings"
)

// ChangeDirectory carries out the flag -C, which the go command accepts only as the first one, and returns the other arguments.
func ChangeDirectory(args []string) ([]string, error) {
	dir := ""
	switch {
	case len(args) > 1 && args[0] == "-C":
		dir, args = args[1], args[2:]
	case len(args) > 0 && strings.HasPrefix(args[0], "-C="):
		dir, args = args[0][len("-C="):], args[1:]
	default:
		return args, nil
	}
	if err := os.Chdir(dir); err != nil {
		return nil, fmt.Errorf("-C: expected a folder: %w", err)
	}
	return args, nil
}
