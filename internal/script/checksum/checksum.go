// Package checksum chooses the program that computes the digest of a file on a host.
package checksum

// large is the size in bytes from which openssl makes up for its slower start.
const large = 2 << 20

// Command returns a shell command that prints a file's digest in hexadecimal, then a space
// and anything else. The algorithm is md5, sha1 or sha256. File is a shell word, and size is
// how many bytes it is expected to have.
//
// OpenSSL uses the processor's SHA instructions, which makes it about five times as fast as
// sha256sum from BusyBox, or from coreutils built without OpenSSL. If openssl is missing or
// fails, sha256sum runs instead.
func Command[S ~string](algorithm string, file S, size int64) S {
	plain := S(algorithm) + "sum <" + file
	if size < large {
		return plain
	}
	return "{ openssl dgst -" + S(algorithm) + " -r <" + file + "; } 2>/dev/null || " + plain
}
