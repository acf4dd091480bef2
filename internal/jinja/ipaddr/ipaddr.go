// Package ipaddr computes the results of ansible.utils.ipaddr and its relatives.
//
// A result is nil, a bool, a string or a *big.Int. Like the filters, the functions answer
// some questions that have no answer with nil and others with false.
package ipaddr

import (
	"math/big"
	"math/bits"
	"net/netip"
	"strconv"
	"strings"
)

// Value is an address, with the length of its network's prefix if it was written with one.
type Value struct {
	prefix    netip.Prefix // keeps the bits of the host
	hasLength bool
	text      string
}

// maxText limits what is read as a number, which takes quadratic time.
const maxText = 128

// Parse reads an address or a number, optionally with a prefix length or a mask.
func Parse(s string) (v Value, ok bool) {
	if len(s) > maxText {
		return v, false
	}
	text, length, hasLength := strings.Cut(s, "/")
	addr, err := netip.ParseAddr(text)
	n, isNumber := new(big.Int).SetString(text, 10)
	isNumber = isNumber && text[0] != '-' && text[0] != '+'
	if isNumber && hasLength && n.BitLen() <= 8 { // 10/8
		addr, err = netip.ParseAddr(text + ".0.0.0")
	} else if isNumber {
		if addr, ok = fromNumber(n, 32); !ok {
			addr, _ = fromNumber(n, 128)
		}
		err = nil
	}
	if err != nil || addr.Zone() != "" {
		return v, false
	}
	v = Value{netip.PrefixFrom(addr, addr.BitLen()), hasLength, s}
	if hasLength {
		v.prefix = netip.PrefixFrom(addr, prefixLength(length))
	}
	if hasLength && (isNumber || strings.Contains(length, ".")) {
		v.text = v.prefix.String()
	} else if isNumber {
		v.text = addr.String()
	}
	return v, v.prefix.IsValid()
}

// prefixLength reads a number, a netmask or a hostmask. It returns -1 for anything else.
func prefixLength(s string) int {
	if n, err := strconv.Atoi(s); err == nil {
		return n
	}
	mask, err := netip.ParseAddr(s)
	if err != nil {
		return -1
	}
	ones := 0
	for _, b := range mask.AsSlice() {
		ones += bits.OnesCount8(b)
	}
	for _, length := range []int{ones, mask.BitLen() - ones} {
		if v := of(netip.PrefixFrom(mask, length)); mask == v.netmask() || mask == v.hostmask() {
			return length
		}
	}
	return -1
}

func of(p netip.Prefix) Value { return Value{p, true, p.String()} }

func number(a netip.Addr) *big.Int { return new(big.Int).SetBytes(a.AsSlice()) }

func fromNumber(n *big.Int, width int) (netip.Addr, bool) {
	if n.Sign() < 0 || n.BitLen() > width {
		return netip.Addr{}, false
	}
	return netip.AddrFromSlice(n.FillBytes(make([]byte, width/8)))
}

// add returns the zero address if the sum is none.
func add(a netip.Addr, n *big.Int) netip.Addr {
	sum, _ := fromNumber(new(big.Int).Add(number(a), n), a.BitLen())
	return sum
}

func power(exponent int) *big.Int { return new(big.Int).Lsh(big.NewInt(1), uint(exponent)) }

func minus(n *big.Int, i int64) *big.Int { return new(big.Int).Sub(n, big.NewInt(i)) }

func (v Value) addr() netip.Addr  { return v.prefix.Addr() }
func (v Value) hostBits() int     { return v.addr().BitLen() - v.prefix.Bits() }
func (v Value) size() *big.Int    { return power(v.hostBits()) }
func (v Value) first() netip.Addr { return v.prefix.Masked().Addr() }
func (v Value) last() netip.Addr  { return add(v.first(), minus(v.size(), 1)) }

// isNetwork reports whether the address is the first of several.
func (v Value) isNetwork() bool { return v.hostBits() > 0 && v.addr() == v.first() }

func (v Value) hostmask() netip.Addr {
	mask, _ := fromNumber(minus(v.size(), 1), v.addr().BitLen())
	return mask
}

func (v Value) netmask() netip.Addr {
	mask, _ := fromNumber(new(big.Int).Sub(power(v.addr().BitLen()), v.size()), v.addr().BitLen())
	return mask
}

// usable returns the range of the addresses that hosts can have.
func (v Value) usable() (first, last netip.Addr) {
	if v.hostBits() < 2 {
		return v.first(), v.last()
	}
	return v.first().Next(), v.last().Prev()
}

// Version returns 4 or 6.
func (v Value) Version() int {
	if v.addr().Is4() {
		return 4
	}
	return 6
}

// Contains reports whether all of another network is part of this one, or of its usable range.
func (v Value) Contains(other Value, usable bool) bool {
	first, last := v.first(), v.last()
	if usable {
		first, last = v.usable()
	}
	return first.Compare(other.first()) <= 0 && other.last().Compare(last) <= 0
}

// Add returns the address that is n further.
func (v Value) Add(n *big.Int) (string, bool) {
	sum := add(v.addr(), n)
	return sum.String(), sum.IsValid()
}

// Usable returns the address that is n further, or nil if no host can have it.
func (v Value) Usable(n *big.Int) any {
	sum := add(v.addr(), n)
	if first, last := v.usable(); v.hostBits() == 0 || sum.Less(first) || last.Less(sum) {
		return nil
	}
	return sum.String()
}

// Host returns an address of the network, or false. Negative numbers count from the end.
func (v Value) Host(n *big.Int) any {
	if addr, ok := v.nth(n, 0); ok {
		return addr.String()
	}
	return false
}

// nth returns the start of a block of addresses, each of which has that many host bits.
func (v Value) nth(n *big.Int, hostBits int) (netip.Addr, bool) {
	offset := new(big.Int).Lsh(n, uint(hostBits))
	if n.Sign() < 0 {
		offset.Add(offset, v.size())
	}
	addr := add(v.first(), offset)
	return addr, v.prefix.Contains(addr)
}
