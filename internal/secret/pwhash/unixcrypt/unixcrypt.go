// Package unixcrypt computes the digests of crypt(3), for salts of any length. A function
// gives up, with a useless result, once its optional argument stop returns an error. It takes
// no context, so that tasks can use it.
package unixcrypt

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"hash"
	"slices"
)

// Alphabet has the characters of digests and of the usual salts.
const Alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

func sum(h hash.Hash, parts ...[]byte) []byte {
	h.Reset()
	h.Write(slices.Concat(parts...))
	return h.Sum(nil)
}

// cycled repeats data up to a length.
func cycled(data []byte, length int) []byte { return bytes.Repeat(data, length/len(data)+1)[:length] }

// stretch is the loop that the MD5 and SHA schemes share.
func stretch(stop func() error, h hash.Hash, digest, password, salt []byte, rounds int) []byte {
	for i := 0; i < rounds && (i%1024 != 0 || stop == nil || stop() == nil); i++ {
		first, last := digest, password
		if i%2 == 1 {
			first, last = last, first
		}
		h.Reset()
		h.Write(first)
		if i%3 != 0 {
			h.Write(salt)
		}
		if i%7 != 0 {
			h.Write(password)
		}
		h.Write(last)
		digest = h.Sum(digest[:0])
	}
	return digest
}

// encode writes the bytes of a digest in the given order, low bits first.
func encode(digest []byte, order []int) string {
	var out []byte
	for group := range slices.Chunk(order, 3) {
		word := 0
		for _, i := range group {
			word = word<<8 | int(digest[i])
		}
		for range len(group) + 1 {
			out, word = append(out, Alphabet[word%64]), word/64
		}
	}
	return string(out)
}

// MD5 returns the digest of the scheme $1$.
func MD5(password, salt []byte, rounds int, stop func() error) string {
	h := md5.New()
	start := slices.Concat(password, []byte("$1$"), salt, cycled(sum(h, password, salt, password), len(password)))
	for n := len(password); n > 0; n /= 2 {
		start = append(start, []byte{password[0], 0}[n%2])
	}
	digest := stretch(stop, h, sum(h, start), password, salt, rounds)
	return encode(digest, []int{0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11})
}

// SHA256 returns the digest of the scheme $5$.
func SHA256(password, salt []byte, rounds int, stop func() error) string {
	return shaCrypt(stop, sha256.New(), password, salt, rounds, append(rotations(10, 2), 31, 30))
}

// SHA512 returns the digest of the scheme $6$.
func SHA512(password, salt []byte, rounds int, stop func() error) string {
	return shaCrypt(stop, sha512.New(), password, salt, rounds, append(rotations(21, 1), 63))
}

// rotations takes one byte from each third of a digest, starting in another each time.
func rotations(third, turn int) (order []int) {
	for i := range third {
		for j := range 3 {
			order = append(order, i+(i*turn+j)%3*third)
		}
	}
	return order
}

// shaCrypt follows "Unix crypt using SHA-256 and SHA-512" by Ulrich Drepper.
func shaCrypt(stop func() error, h hash.Hash, password, salt []byte, rounds int, order []int) string {
	alternate := sum(h, password, salt, password)
	start := slices.Concat(password, salt, cycled(alternate, len(password)))
	for n := len(password); n > 0; n /= 2 {
		start = append(start, [][]byte{password, alternate}[n%2]...)
	}
	digest := sum(h, start)
	p := cycled(sum(h, bytes.Repeat(password, len(password))), len(password))
	s := cycled(sum(h, bytes.Repeat(salt, 16+int(digest[0]))), len(salt))
	return encode(stretch(stop, h, digest, p, s, rounds), order)
}
