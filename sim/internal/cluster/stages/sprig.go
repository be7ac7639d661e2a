package stages

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	texttemplate "text/template"
	"time"

	"github.com/Masterminds/sprig/v3"
	"github.com/google/uuid"
)

const (
	readsEnvironment = "it reads this machine's environment"
	unseededCrypto   = "Go's crypto packages do not accept a seeded source of randomness"
)

// unsupported maps each sprig function that cannot be made deterministic to the reason.
var unsupported = map[string]string{
	"env":                      readsEnvironment,
	"expandenv":                readsEnvironment,
	"getHostByName":            "it uses the network",
	"bcrypt":                   unseededCrypto,
	"htpasswd":                 unseededCrypto,
	"genPrivateKey":            unseededCrypto,
	"genCA":                    unseededCrypto,
	"genCAWithKey":             unseededCrypto,
	"genSelfSignedCert":        unseededCrypto,
	"genSelfSignedCertWithKey": unseededCrypto,
	"genSignedCert":            unseededCrypto,
	"genSignedCertWithKey":     unseededCrypto,
}

// sprigFunctions are sprig's template functions, with keys and values sorted by key instead of in
// map order. timeFunctions and randomFunctions replace the others that are not deterministic.
var sprigFunctions = func() texttemplate.FuncMap {
	all := sprig.TxtFuncMap()
	all["keys"] = func(dicts ...map[string]any) []string {
		keys := []string{}
		for _, dict := range dicts {
			keys = append(keys, slices.Sorted(maps.Keys(dict))...)
		}
		return keys
	}
	all["values"] = func(dict map[string]any) []any {
		values := []any{}
		for _, key := range slices.Sorted(maps.Keys(dict)) {
			values = append(values, dict[key])
		}
		return values
	}
	return all
}()

var sprigDurationRound = sprigFunctions["durationRound"].(func(any) string)

// timeFunctions returns sprig's date functions for the virtual time now. The local time zone is UTC.
func timeFunctions(now time.Time) texttemplate.FuncMap {
	date := func(layout string, v any) string { return asTime(v, now).UTC().Format(layout) }
	dateInZone := func(layout string, v any, zone string) (string, error) {
		if zone != "" && zone != "UTC" && zone != "Local" {
			return "", fmt.Errorf("time zone %q is not supported, because it would be read from this machine: use UTC", zone)
		}
		return date(layout, v), nil
	}
	return texttemplate.FuncMap{
		"now":            func() time.Time { return now },
		"date":           date,
		"dateInZone":     dateInZone,
		"date_in_zone":   dateInZone,
		"htmlDate":       func(v any) string { return date(time.DateOnly, v) },
		"htmlDateInZone": func(v any, zone string) (string, error) { return dateInZone(time.DateOnly, v, zone) },
		"ago":            func(v any) string { return now.Sub(asTime(v, now)).Round(time.Second).String() },
		"mustToDate":     parseUTC,
		"toDate": func(layout, text string) time.Time {
			t, _ := parseUTC(layout, text) // like sprig, return the zero time for bad input
			return t
		},
		"durationRound": func(v any) string {
			if t, ok := v.(time.Time); ok {
				v = int64(now.Sub(t))
			}
			return sprigDurationRound(v)
		},
	}
}

func parseUTC(layout, text string) (time.Time, error) {
	return time.ParseInLocation(layout, text, time.UTC)
}

// asTime converts a time or a number of seconds since 1970. Like sprig, it treats any other value as now.
func asTime(v any, now time.Time) time.Time {
	switch x := v.(type) {
	case time.Time:
		return x
	case int:
		return time.Unix(int64(x), 0)
	case int64:
		return time.Unix(x, 0)
	}
	return now
}

const (
	digits    = "0123456789"
	letters   = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	printable = digits + letters + " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"
)

// randomFunctions returns sprig's random functions, backed by the run's seeded generator.
func randomFunctions(r *rand.Rand) texttemplate.FuncMap {
	stringOf := func(alphabet string) func(int) string {
		return func(n int) string {
			var text []byte
			for range n {
				text = append(text, alphabet[r.IntN(len(alphabet))])
			}
			return string(text)
		}
	}
	return texttemplate.FuncMap{
		"randAlpha":    stringOf(letters),
		"randAlphaNum": stringOf(digits + letters),
		"randAscii":    stringOf(printable),
		"randNumeric":  stringOf(digits),
		"randInt":      func(from, to int) int { return from + r.IntN(to-from) },
		"randBytes":    func(n int) string { return base64.StdEncoding.EncodeToString(randomBytes(r, n)) },
		"uuidv4":       func() (string, error) { return randomUUID(r) },
		"encryptAES":   func(password, text string) (string, error) { return encryptAES(r, password, text) },
		"shuffle": func(text string) string {
			runes := []rune(text)
			r.Shuffle(len(runes), func(i, j int) { runes[i], runes[j] = runes[j], runes[i] })
			return string(runes)
		},
	}
}

func randomBytes(r *rand.Rand, n int) []byte {
	all := make([]byte, n)
	for i := range all {
		all[i] = byte(r.Uint32())
	}
	return all
}

func randomUUID(r *rand.Rand) (string, error) {
	id, err := uuid.NewRandomFromReader(bytes.NewReader(randomBytes(r, len(uuid.UUID{}))))
	return id.String(), err
}

// encryptAES produces what sprig's decryptAES reads: the base64 of a random IV followed by the
// text in AES-256-CBC with PKCS #7 padding.
func encryptAES(r *rand.Rand, password, text string) (string, error) {
	var key [32]byte
	copy(key[:], password)
	block, err := aes.NewCipher(key[:])
	if err != nil || text == "" {
		return "", err
	}
	padding := aes.BlockSize - len(text)%aes.BlockSize
	message := slices.Concat(randomBytes(r, aes.BlockSize), []byte(text), bytes.Repeat([]byte{byte(padding)}, padding))
	iv, payload := message[:aes.BlockSize], message[aes.BlockSize:]
	cipher.NewCBCEncrypter(block, iv).CryptBlocks(payload, payload)
	return base64.StdEncoding.EncodeToString(message), nil
}
