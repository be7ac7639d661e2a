package build

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
)

// Retest returns the tests of the builder's package, built again with the patches. running is the path of their stock
// binary, whose content stands for all its inputs.
func (b *Builder) Retest(running string) (binary string, _ error) {
	file, err := os.Open(running)
	if err != nil {
		return "", err
	}
	defer file.Close()
	content := sha256.New()
	if _, err := io.Copy(content, file); err != nil {
		return "", err
	}
	create := func(out string) error {
		own, err := b.Go.OwnPackage()
		if err != nil {
			return err
		}
		return b.compile(&target{packages: []string{"."}, files: b.newOverlay(), missing: missingInTest(own)}, out)
	}
	err = b.withPatchableGo(func() (err error) {
		key := b.key(hex.EncodeToString(content.Sum(nil)))
		binary, _, err = b.cachedBinary(key, "the test of "+b.Go.PackageDir(), " with the patched Go runtime", create)
		return err
	})
	return binary, err
}
