package jinja

import (
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// ErrRange is the error for a number that Python can represent, but this package cannot.
var ErrRange = syntax.ErrRange

func parseInt(s string, base int) int64 {
	i, err := strconv.ParseInt(strings.ReplaceAll(s, "_", ""), base, 64)
	if err != nil {
		check(ErrRange)
	}
	return i
}

// parseFloat reads text that is known to spell a float.
func parseFloat(s string) float64 {
	f, err := strconv.ParseFloat(strings.ReplaceAll(s, "_", ""), 64)
	if err != nil && !math.IsInf(f, 0) {
		return math.NaN() // Go takes no sign before "nan"
	}
	return f
}

func isFinite(f float64) bool { return !math.IsInf(f, 0) && !math.IsNaN(f) }

func isNaN(v any) bool {
	f, ok := v.(float64)
	return ok && math.IsNaN(f)
}

func finite(f float64) float64 {
	if !isFinite(f) {
		check(ErrRange)
	}
	return f
}

func truncate(f float64) int64 {
	if math.Abs(finite(f)) >= 1<<63 {
		check(ErrRange)
	}
	return int64(f)
}

func isNumber(v any) bool { return isInteger(v) || is[float64](v) }

// float returns the float that is nearest to a number.
func float(v any) float64 {
	switch n := numeric(defined(v)).(type) {
	case int64:
		return float64(n)
	case float64:
		return n
	case BigInt:
		return nearestFloat(new(big.Rat).SetInt(n.Int()))
	}
	panic(mismatchf("expected a number, not %s", describe(v)))
}

// exact returns a number other than NaN with all its digits.
func exact(v any) *big.Float {
	if isInteger(v) {
		return new(big.Float).SetInt(wide(v))
	}
	return big.NewFloat(float(v))
}

func negate(v any) any {
	if f, ok := v.(float64); ok {
		return -f
	}
	return operate("-", int64(0), v)
}

// operate applies a binary operator.
func operate(operator string, a, b any) any {
	if operator == "~" {
		return str(a) + str(b)
	}
	if format, ok := plain(a).(string); ok && operator == "%" {
		if args, ok := b.(Tuple); ok {
			return percent(format, args)
		}
		return percent(format, []any{b})
	}
	a, b = defined(a), defined(b)
	aInteger, bInteger := isInteger(a), isInteger(b)
	switch numbers := isNumber(a) && isNumber(b); {
	case numbers && !truth(b) && (operator == "/" || operator == "//" || operator == "%"):
		panic(failf("division by zero"))
	case aInteger && bInteger && operator != "/" && (operator != "**" || compare(b, int64(0)) >= 0):
		return operateOnIntegers(operator, a, b)
	case aInteger && bInteger && operator == "/" && truth(a):
		return nearestFloat(new(big.Rat).SetFrac(wide(a), wide(b)))
	case numbers:
		return operateOnFloats(operator, float(a), float(b))
	case is[object](a) || is[object](b):
		if result := operateOnTimes(operator, a, b); result != nil {
			return result
		}
	case operator == "+" && is[string](a) && is[string](b):
		return str(a) + str(b)
	case operator == "+" && describe(a) == describe(b):
		return like(a, slices.Concat(lazyItems(a), lazyItems(b)))
	case operator == "+" && (is[string](a) && isNumber(b) || isNumber(a) && is[string](b)):
		panic(mismatchf(`cannot apply + to %s and %s; convert the text with "| int" to add them, or join them with ~`, describe(a), describe(b)))
	case operator == "*" && aInteger:
		return repeat(b, as[int64](numeric(a)))
	case operator == "*" && bInteger:
		return repeat(a, as[int64](numeric(b)))
	}
	panic(mismatchf("cannot apply %s to %s and %s", operator, describe(a), describe(b)))
}

func repeat(v any, times int64) any {
	if text, ok := v.(string); ok {
		reserve(times, len(text))
		return strings.Repeat(text, int(max(times, 0)))
	}
	all := items(v)
	reserve(times, len(all)*valueBytes)
	return like(v, slices.Repeat(all, int(max(times, 0))))
}

func operateOnFloats(operator string, a, b float64) float64 {
	switch {
	case operator == "+":
		return a + b
	case operator == "-":
		return a - b
	case operator == "*":
		return a * b
	case operator == "/":
		return a / b
	case operator == "**" && (a == 0 && b < 0 || a < 0 && b != math.Trunc(b)):
		panic(failf("the power is not a real number"))
	case operator == "**":
		return power(a, b)
	}
	rest := math.Mod(a, b)
	quotient := math.Round((a - rest) / b)
	if rest != 0 && rest < 0 != (b < 0) { // Python rounds quotients down
		rest, quotient = rest+b, quotient-1
	}
	if operator == "%" {
		return math.Copysign(rest, b)
	}
	return math.Copysign(quotient, a/b)
}

// power is math.Pow, but right in the last digit, as Python's is.
func power(x, y float64) float64 {
	rough := finite(math.Pow(x, y))
	if rough == 0 || x == 0 || !isFinite(x) || !isFinite(y) {
		return rough
	}
	const bits = 192
	precise := func(f float64) *big.Float { return new(big.Float).SetPrec(bits).SetFloat64(math.Abs(f)) }
	whole, fraction := math.Modf(math.Abs(y))
	result := precise(1)
	for square := precise(x); whole > 0; whole = math.Floor(whole / 2) {
		if math.Mod(whole, 2) == 1 {
			result.Mul(result, square)
		}
		square.Mul(square, square)
	}
	for root, i := precise(x), 0; fraction > 0 && i < bits; i++ {
		root.Sqrt(root)
		if fraction >= 0.5 {
			result.Mul(result, root)
		}
		_, fraction = math.Modf(2 * fraction)
	}
	if y < 0 {
		result.Quo(precise(1), result)
	}
	f, _ := result.Float64()
	return math.Copysign(f, rough)
}
