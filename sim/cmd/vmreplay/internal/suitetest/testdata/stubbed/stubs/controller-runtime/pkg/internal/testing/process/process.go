// Package process has what the patches envtest-servers and envtest-assets need.
package process

import (
	"errors"
	"net/url"
	"time"
)

type State struct {
	Path        string
	Args        []string
	HealthCheck struct{ URL url.URL }
	StopTimeout time.Duration
}

func (ps *State) CheckFlag() (bool, error) { return false, nil }

func (ps *State) Start() (err error) { return errors.New("the stub starts only simulated servers") }

func (ps *State) Stop() error { return nil }
