package jinja

import (
	"math"
	"math/big"
	"strconv"
	"strings"
)

const (
	maxDigits = 4300    // Python's limit for the decimal text of an integer
	maxBits   = 1 << 20 // of an integer, so that no single operation takes long
)

// BigInt is an integer that does not fit into an int64. Equal integers are equal values.
type BigInt struct {
	negative  bool
	magnitude string // big-endian
}

// Integer returns an int64 if the number fits into one, and otherwise a [BigInt].
func Integer(i *big.Int) any {
	if i.IsInt64() {
		return i.Int64()
	}
	return BigInt{i.Sign() < 0, string(i.Bytes())}
}

// ParseInteger is like [strconv.ParseInt] for an integer of any size, and ignores underscores.
func ParseInteger(text string, base int) (any, bool) {
	text = strings.ReplaceAll(text, "_", "")
	if i, err := strconv.ParseInt(text, base, 64); err == nil {
		return i, true
	}
	if base != 0 && (base < 2 || base > 36) || len(text) > maxBits/8 {
		return nil, false
	}
	i, ok := new(big.Int).SetString(text, base)
	if !ok {
		return nil, false
	}
	return Integer(i), true
}

// Int returns a copy of the number.
func (b BigInt) Int() *big.Int {
	i := new(big.Int).SetBytes([]byte(b.magnitude))
	if b.negative {
		i.Neg(i)
	}
	return i
}

func (b BigInt) String() string { return b.Int().String() }

// MarshalJSON returns the number with all its digits.
func (b BigInt) MarshalJSON() ([]byte, error) { return []byte(b.String()), nil }

func isInteger(v any) bool { return is[int64](numeric(v)) || is[BigInt](v) }

// wide returns a copy of an integer of any size.
func wide(v any) *big.Int {
	if b, ok := v.(BigInt); ok {
		return b.Int()
	}
	return big.NewInt(as[int64](numeric(v)))
}

// anyInteger reads text that is known to spell an integer.
func anyInteger(text string, base int) any {
	i, ok := ParseInteger(text, base)
	if !ok || base == 10 && len(strings.TrimLeft(text, "+-")) > maxDigits {
		check(ErrRange)
	}
	return i
}

// digitsOf returns the text of an integer.
func digitsOf(i *big.Int, base int) string {
	text := i.Text(base)
	if base == 10 && len(strings.TrimPrefix(text, "-")) > maxDigits {
		check(ErrRange)
	}
	return text
}

// wholePart is Python's int for a float.
func wholePart(f float64) any {
	if math.Abs(finite(f)) < 1<<63 {
		return int64(f)
	}
	i, _ := big.NewFloat(f).Int(nil)
	return Integer(i)
}

// operateOnIntegers applies an operator other than /. The divisor is not zero, and the exponent
// is not negative.
func operateOnIntegers(operator string, x, y any) any {
	if i, ok := x.(int64); ok && operator == "+" {
		if j, ok := y.(int64); ok && i+j > i == (j > 0) {
			return i + j
		}
	}
	a, b := wide(x), wide(y)
	switch operator {
	case "+":
		a.Add(a, b)
	case "-":
		a.Sub(a, b)
	case "*":
		a.Mul(a, b)
	case "**":
		if a.BitLen() > 1 && (!b.IsInt64() || b.Int64() > maxBits/int64(a.BitLen()-1)) {
			check(ErrRange)
		}
		a.Exp(a, b, nil)
	case "//":
		a, _ = divideDown(a, b)
	case "%":
		_, a = divideDown(a, b)
	}
	if a.BitLen() > maxBits {
		check(ErrRange)
	}
	return Integer(a)
}

// divideDown is Python's divmod, which rounds the quotient down.
func divideDown(a, b *big.Int) (quotient, rest *big.Int) {
	quotient, rest = new(big.Int).QuoRem(a, b, new(big.Int))
	if rest.Sign() == -b.Sign() {
		quotient.Sub(quotient, big.NewInt(1))
		rest.Add(rest, b)
	}
	return quotient, rest
}

// nearestFloat rounds a fraction, once.
func nearestFloat(r *big.Rat) float64 {
	f, _ := r.Float64()
	return finite(f)
}
