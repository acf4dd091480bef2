package jinja

import (
	"errors"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// ErrRange is the error for a number that Python can represent, but this package cannot.
var ErrRange = errors.New("a number is too large")

func parseInt(s string, base int) int64 {
	i, err := strconv.ParseInt(strings.ReplaceAll(s, "_", ""), base, 64)
	if err != nil {
		check(ErrRange)
	}
	return i
}

func parseFloat(s string) float64 {
	f, err := strconv.ParseFloat(strings.ReplaceAll(s, "_", ""), 64)
	if err != nil {
		check(ErrRange)
	}
	return finite(f)
}

func finite(f float64) float64 {
	if math.IsInf(f, 0) || math.IsNaN(f) {
		check(ErrRange)
	}
	return f
}

func truncate(f float64) int64 {
	if math.Abs(f) >= 1<<63 {
		check(ErrRange)
	}
	return int64(f)
}

func isNumber(v any) bool { return is[int64](numeric(v)) || is[float64](v) }

// float converts a number without losing digits.
func float(v any) float64 {
	i, ok := numeric(v).(int64)
	if !ok {
		return as[float64](v)
	}
	if i > 1<<53 || i < -1<<53 {
		check(ErrRange)
	}
	return float64(i)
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
	i, aInteger := numeric(a).(int64)
	j, bInteger := numeric(b).(int64)
	switch numbers := isNumber(a) && isNumber(b); {
	case numbers && !truth(b) && (operator == "/" || operator == "//" || operator == "%"):
		panic(failf("division by zero"))
	case aInteger && bInteger && operator != "/":
		return operateOnIntegers(operator, i, j)
	case numbers:
		return finite(operateOnFloats(operator, float(a), float(b)))
	case operator == "+" && is[string](a) && is[string](b):
		return str(a) + str(b)
	case operator == "+" && describe(a) == describe(b):
		return like(a, slices.Concat(items(a), items(b)))
	case operator == "*" && aInteger:
		return repeat(b, i)
	case operator == "*" && bInteger:
		return repeat(a, j)
	}
	panic(failf("cannot apply %s to %s and %s", operator, describe(a), describe(b)))
}

func repeat(v any, times int64) any {
	all := items(v)
	reserve(times, len(all)*valueBytes)
	return like(v, slices.Repeat(all, int(max(times, 0))))
}

func operateOnIntegers(operator string, i, j int64) int64 {
	a, b := big.NewInt(i), big.NewInt(j)
	switch operator {
	case "+":
		a.Add(a, b)
	case "-":
		a.Sub(a, b)
	case "*":
		a.Mul(a, b)
	case "**":
		if i < 0 || j < 0 || j > 64 {
			panic(failf("** only supports a non-negative base and exponents from 0 to 64"))
		}
		a.Exp(a, b, nil)
	default: // Python rounds quotients down
		rest := i % j
		if a.Quo(a, b); rest != 0 && rest < 0 != (j < 0) {
			a.Sub(a, big.NewInt(1))
			rest += j
		}
		if operator == "%" {
			return rest
		}
	}
	if !a.IsInt64() {
		check(ErrRange)
	}
	return a.Int64()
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
	case operator == "**" || math.Signbit(a) || b < 0:
		panic(failf("%s is not supported for these floats", operator))
	case operator == "%":
		return math.Mod(a, b)
	}
	return math.Round((a - math.Mod(a, b)) / b)
}
