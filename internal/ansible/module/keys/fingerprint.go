package keys

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"encoding/pem"
	"fmt"
	"strings"

	"golang.org/x/crypto/blake2b"
	"golang.org/x/crypto/blake2s"

	"github.com/hrun-dev/hrun/internal/ansible/module"
)

// addFingerprint adds the digests of the public key that a probe has printed, one for each
// algorithm that Python guarantees.
func addFingerprint(result module.Result, probed string) {
	block, _ := pem.Decode([]byte(probed))
	if block == nil {
		return
	}
	key, all := block.Bytes, map[string]any{}
	for name, sum := range map[string]any{
		"md5": md5.Sum(key), "sha1": sha1.Sum(key), "blake2b": blake2b.Sum512(key), "blake2s": blake2s.Sum256(key),
		"sha224": sha256.Sum224(key), "sha256": sha256.Sum256(key), "sha384": sha512.Sum384(key), "sha512": sha512.Sum512(key),
		"sha3_224": sha3.Sum224(key), "sha3_256": sha3.Sum256(key), "sha3_384": sha3.Sum384(key), "sha3_512": sha3.Sum512(key),
		"shake_128": sha3.SumSHAKE128(key, 32), "shake_256": sha3.SumSHAKE256(key, 32),
	} {
		all[name] = strings.ReplaceAll(fmt.Sprintf("% x", sum), " ", ":")
	}
	result["fingerprint"] = all
}
