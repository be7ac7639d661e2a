package oracle

import (
	"bytes"
	"encoding/base64"
	"math/rand/v2"
	"testing"
)

// salted returns a frame, followed by n random bytes that depend on the seed.
func salted(frame string, seed byte, n int) []byte {
	salt := make([]byte, n)
	rand.NewChaCha8([32]byte{seed}).Read(salt)
	return append([]byte(frame), salt...)
}

func TestLacksFrame(t *testing.T) {
	const frame, oldFrame = "the entry of omega follows:", "the entry of alpha follows:"
	first, second := salted(frame, 1, 64), salted(frame, 2, 66)
	for _, test := range []struct {
		name                   string
		payload, first, second []byte
		want                   bool
	}{
		{"another salt", salted(frame, 3, 64), first, second, false},
		{"another name", salted(oldFrame, 3, 64), first, second, true},
		{"shorter by chance", salted(frame, 3, 64-lengthNoise), first, second, false},
		{"too short", salted(frame, 3, 64-lengthNoise-1), first, second, true},
		{"longer by chance", salted(frame, 3, 66+lengthNoise), first, second, false},
		{"too long", salted(frame, 3, 66+lengthNoise+1), first, second, true},
		{
			"a header holds the length, which varies by chance", salted("length=65 "+frame, 3, 65),
			salted("length=64 "+frame, 1, 64), salted("length=64 "+frame, 2, 64), false,
		},
		{"the salts of the references begin alike by chance", salted(frame+"y", 3, 64), salted(frame+"x", 1, 64), salted(frame+"x", 2, 64), false},
		{"a random key", salted("", 3, 64), salted("", 1, 64), salted("", 2, 64), false},
		{"a random key of another length", salted("", 3, 16), salted("", 1, 64), salted("", 2, 64), false},
		{"a key with a short tag", salted("v1:", 3, 16), salted("v2:", 1, 64), salted("v2:", 2, 64), false},
		{"the value is not binary", nil, first, second, false},
		{"the references are not binary", first, nil, nil, false},
	} {
		if got := lacksFrame(test.payload, test.first, test.second); got != test.want {
			t.Errorf("%s: got %t, want %t", test.name, got, test.want)
		}
	}
}

func TestBinaryOf(t *testing.T) {
	binary, encode := []byte{0xfe, 0xed, 0xfe, 0xed}, base64.StdEncoding.EncodeToString
	for value, want := range map[any][]byte{encode(binary): binary, encode([]byte("a password")): nil, "not base64": nil, int64(1): nil} {
		if got := binaryOf(value); !bytes.Equal(got, want) {
			t.Errorf("%v: got %q, want %q", value, got, want)
		}
	}
}
