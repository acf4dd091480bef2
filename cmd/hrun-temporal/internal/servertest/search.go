package servertest

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"regexp"
	"slices"
)

// Unpack returns data, followed by the contents of the deflate streams in it. It looks for
// those at every offset, also within up to two layers of base64.
func Unpack(data []byte) []byte {
	all, encoded := slices.Clone(data), regexp.MustCompile(`[A-Za-z0-9+/]{24,}`)
	for range 3 {
		all = append(all, inflate(data)...)
		var decoded []byte
		seen := map[string]bool{} // a write-ahead log repeats itself
		for _, word := range encoded.FindAll(data, -1) {
			for skip := 0; skip < 4 && !seen[string(word)]; skip++ { // other letters may precede it
				decoded, _ = base64.RawStdEncoding.AppendDecode(decoded, word[skip:]) // a stray last letter is an error
			}
			seen[string(word)] = true
		}
		data = decoded
	}
	return all
}

// inflate keeps what a stream yields before an error, because it may have been cut off.
func inflate(data []byte) []byte {
	var out bytes.Buffer
	in := bytes.NewReader(nil)
	stream := flate.NewReader(in)
	for i := range data {
		if kind := data[i] >> 1 & 3; kind == 3 || kind == 0 && (len(data) < i+5 || data[i+1] != ^data[i+3]) {
			continue // not the header of a block
		}
		in.Reset(data[i:])
		_ = stream.(flate.Resetter).Reset(in, nil) // never fails
		start := out.Len()
		if n, _ := out.ReadFrom(stream); n < 16 { // noise
			out.Truncate(start)
		}
	}
	return out.Bytes()
}

// Holds reports whether stored data has a text, as it is or in up to two layers of base64,
// which is how JSON has bytes.
func Holds(stored []byte, text string) bool { return holds(stored, []byte(text), 2) }

func holds(stored, text []byte, layers int) bool {
	if bytes.Contains(stored, text) {
		return true
	}
	for skip := 0; skip < 3 && layers > 0; skip++ { // it may start anywhere in a group of three bytes
		whole := text[skip:][:(len(text)-skip)/3*3]
		if holds(stored, base64.StdEncoding.AppendEncode(nil, whole), layers-1) {
			return true
		}
	}
	return false
}
