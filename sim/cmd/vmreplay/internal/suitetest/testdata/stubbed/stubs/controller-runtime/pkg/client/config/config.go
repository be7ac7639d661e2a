// Package config has what the patch envtest-servers calls.
package config

type Config struct{ Host string }

func GetConfig() (*Config, error) { return &Config{}, nil }
