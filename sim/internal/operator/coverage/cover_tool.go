package coverage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// GoCoverTool returns the cover tool of the Go that go test would use in dir.
func GoCoverTool(ctx context.Context, dir string) CoverTool {
	return func(text []byte) ([]byte, error) {
		temp, err := os.MkdirTemp("", "vmreplay-cover")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(temp)
		file := filepath.Join(temp, "file.go")
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return nil, err
		}
		cmd := exec.CommandContext(ctx, "go", "tool", "cover", "-mode=set", file)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOPROXY=off") // a toolchain that is not on this machine has made no profile here
		out, err := cmd.Output()
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("go tool cover: %w: %s", err, bytes.TrimSpace(exit.Stderr))
		}
		return out, err
	}
}
