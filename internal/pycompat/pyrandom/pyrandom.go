// Package pyrandom is the generator of Python's random module. Playbooks seed it with a
// host's name to get the same minute or password on every run, so the numbers must be
// Python's.
package pyrandom

import (
	"crypto/rand"
	"crypto/sha512"
	"encoding/binary"
	"math/big"
	"slices"
)

const size = 624 // words of the Mersenne Twister's state

// Generator produces numbers. The zero value takes them from the operating system, and is
// fit for secrets.
type Generator struct {
	state []uint32
	used  int
}

// FromText returns a generator that is seeded with a string.
func FromText(seed string) *Generator {
	sum := sha512.Sum512([]byte(seed))
	return FromInteger(new(big.Int).SetBytes(append([]byte(seed), sum[:]...)))
}

// FromInteger returns a generator that is seeded with a number.
func FromInteger(seed *big.Int) *Generator {
	var key []uint32
	for word := range slices.Chunk(seed.FillBytes(make([]byte, 4*max(1, (seed.BitLen()+31)/32))), 4) {
		key = append(key, binary.BigEndian.Uint32(word))
	}
	slices.Reverse(key)
	s := make([]uint32, size)
	spread := func(i int) uint32 { return s[i-1] ^ s[i-1]>>30 }
	s[0] = 19650218
	for i := 1; i < size; i++ {
		s[i] = 1812433253*spread(i) + uint32(i)
	}
	i := 1
	advance := func() {
		i++
		if i == size {
			s[0], i = s[size-1], 1
		}
	}
	for k := range max(size, len(key)) {
		j := k % len(key)
		s[i] = s[i] ^ spread(i)*1664525 + key[j] + uint32(j)
		advance()
	}
	for range size - 1 {
		s[i] = s[i] ^ spread(i)*1566083941 - uint32(i)
		advance()
	}
	s[0] = 1 << 31
	return &Generator{s, size}
}

func (g *Generator) word() uint32 {
	s := g.state
	if s == nil {
		var b [4]byte
		rand.Read(b[:])
		return binary.BigEndian.Uint32(b[:])
	}
	if g.used == size {
		for i := range s {
			y := s[i]&(1<<31) | s[(i+1)%size]&^(1<<31)
			s[i] = s[(i+397)%size] ^ y>>1 ^ (y&1)*0x9908b0df
		}
		g.used = 0
	}
	y := s[g.used]
	g.used++
	y ^= y >> 11
	y ^= y << 7 & 0x9d2c5680
	y ^= y << 15 & 0xefc60000
	return y ^ y>>18
}

// Below returns a number from 0 to n-1. n must be positive.
func (g *Generator) Below(n int64) int64 { return g.BigBelow(big.NewInt(n)).Int64() }

// BigBelow is like [Generator.Below] for a number of any size.
func (g *Generator) BigBelow(n *big.Int) *big.Int {
	width := n.BitLen()
	drawn, r := make([]byte, (width+31)/32*4), new(big.Int)
	for {
		for i := 0; i < len(drawn); i += 4 { // the lowest word first
			binary.BigEndian.PutUint32(drawn[len(drawn)-4-i:], g.word()>>max(0, 8*i+32-width))
		}
		if r.SetBytes(drawn).Cmp(n) < 0 {
			return r
		}
	}
}

// Shuffle reorders a list in place.
func (g *Generator) Shuffle(all []any) {
	for i := len(all) - 1; i > 0; i-- {
		j := g.Below(int64(i + 1))
		all[i], all[j] = all[j], all[i]
	}
}

// Text returns that many characters from an alphabet, which must not be empty.
func (g *Generator) Text(alphabet string, length int) string {
	from, text := []rune(alphabet), make([]rune, length)
	for i := range text {
		text[i] = from[g.Below(int64(len(from)))]
	}
	return string(text)
}
