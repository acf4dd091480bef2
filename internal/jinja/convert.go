package jinja

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	decimalInteger  = lazyregexp.New(`^[-+]?` + digits + `$`)
	strayUnderscore = lazyregexp.New(`^[-+]?_|__|_$`)
	decimalFloat    = lazyregexp.New(`^[-+]?(?:(?:` + digits + `(?:\.(?:` + digits + `)?)?|\.` + digits + `)(?:` + exponent + `)?|(?i:inf|infinity|nan))$`)
)

// numberFilters convert to and from numbers, and compute with them.
func numberFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"bool": boolFilter, "int": intFilter,
		"float": func(v any, c *call) any { return toFloat(defined(v), c.optional("default", 0.0)) },
		"abs": func(v any, _ *call) any {
			if compare(v, int64(0)) < 0 || is[float64](v) && math.Signbit(float(v)) {
				return negate(v)
			}
			return numeric(v)
		},
		"round": func(v any, c *call) any { return round(v, c.number("precision", 0), c.text("method", "common")) },
		"pow":   func(v any, c *call) any { return operate("**", operand(v), operand(c.required("y"))) },
		"log":   logFilter, "root": rootFilter,
		"human_readable": humanReadable, "human_to_bytes": humanToBytes, "filesizeformat": fileSize,
	}
}

// textOf returns the text of a string or a [Placeholder].
func textOf(v any) (string, bool) {
	if is[string](v) || is[Placeholder](v) {
		return str(v), true
	}
	return "", false
}

func boolFilter(v any, c *call) any {
	if v == nil && !c.isCurrent() {
		return nil
	}
	s, isText := textOf(defined(v))
	s = strings.ToLower(s)
	switch {
	case slices.Contains([]string{"yes", "on", "1", "true"}, s), !isText && equal(v, true):
		return true
	case !slices.Contains([]string{"no", "off", "0", "false"}, s) && (isText || !equal(v, false)):
		c.tolerate("the filter bool takes " + describe(v) + " that is neither true nor false as false, which Ansible has deprecated")
	}
	return false
}

func intFilter(v any, c *call) any {
	fallback, base := c.optional("default", int64(0)), c.number("base", 10)
	if s, ok := textOf(defined(v)); ok && base != 10 {
		s = strings.ToLower(strings.TrimSpace(s))
		prefix := map[int64]string{2: "0b", 8: "0o", 16: "0x"}[base]
		if prefix != "" && strings.HasPrefix(strings.TrimLeft(s, "+-"), prefix) {
			s = strings.Replace(strings.Replace(s, prefix+"_", prefix, 1), prefix, "", 1)
		}
		if i, ok := ParseInteger(s, int(base)); ok && !strayUnderscore().MatchString(s) && (base != 0 || !decimalInteger().MatchString(s)) {
			return i
		}
	}
	return toInt(defined(v), fallback)
}

func toInt(v, fallback any) any {
	if s, _ := textOf(v); decimalInteger().MatchString(strings.TrimSpace(s)) {
		return anyInteger(strings.TrimSpace(s), 10)
	}
	if isInteger(v) {
		return numeric(v)
	}
	if f, ok := toFloat(v, nil).(float64); ok && isFinite(f) {
		return wholePart(f)
	}
	return fallback
}

func toFloat(v, fallback any) any {
	s, _ := textOf(v)
	s = strings.TrimSpace(s)
	switch {
	case isNumber(v):
		return float(v)
	case decimalFloat().MatchString(s):
		return parseFloat(s)
	case strings.ContainsFunc(s, func(c rune) bool { return c > unicode.MaxASCII && unicode.IsDigit(c) }):
		panic(lackf("only ASCII digits are supported"))
	}
	return fallback
}

// maxPrecision is beyond the digits of any float.
const maxPrecision = 1100

func round(v any, precision int64, method string) any {
	f := 0.0
	v = numeric(defined(v))
	if !isInteger(v) {
		f = float(v)
	}
	if precision < -maxPrecision || precision > maxPrecision {
		panic(lackf("only precisions from %d to %d are supported", -maxPrecision, maxPrecision))
	}
	switch {
	case method == "ceil":
		return roundScaled(v, precision, math.Ceil)
	case method == "floor":
		return roundScaled(v, precision, math.Floor)
	case method != "common":
		panic(failf("the method must be common, ceil or floor"))
	case isInteger(v):
		return Integer(roundToEven(new(big.Rat).SetInt(wide(v)), precision).Num())
	case !isFinite(f):
		return f
	}
	return math.Copysign(nearestFloat(roundToEven(new(big.Rat).SetFloat64(f), precision)), f)
}

// roundScaled takes the same steps as Jinja, so that it has the same errors of rounding.
func roundScaled(v any, precision int64, toWhole func(float64) float64) any {
	scale := operate("**", int64(10), precision)
	scaled := operate("*", v, scale)
	if f, ok := scaled.(float64); ok {
		scaled = wholePart(toWhole(f))
	}
	return operate("/", scaled, scale)
}

// roundToEven returns the nearest number with that many decimals, or of two the even one.
func roundToEven(r *big.Rat, precision int64) *big.Rat {
	scale := new(big.Rat).SetInt(wide(operate("**", int64(10), max(precision, -precision))))
	if precision < 0 {
		scale.Inv(scale)
	}
	r.Mul(r, scale)
	whole, rest := divideDown(r.Num(), r.Denom())
	if side := rest.Lsh(rest, 1).Cmp(r.Denom()); side > 0 || side == 0 && whole.Bit(0) == 1 {
		whole.Add(whole, big.NewInt(1))
	}
	return r.Quo(r.SetInt(whole), scale)
}

// operand returns a number that pow, log or root is given.
func operand(v any) float64 {
	if !isNumber(defined(v)) {
		panic(mismatchf("it needs a number, not %s", describe(v)))
	}
	return float(v)
}

func logFilter(v any, c *call) any {
	v, base := operand(v), operand(c.optional("base", math.E))
	if float(v) <= 0 || base <= 0 || base == 1 {
		panic(failf("the logarithm is not defined"))
	}
	if base != 10 {
		return math.Log(float(v)) / math.Log(base)
	}
	result := math.Log10(float(v))
	if whole := math.Round(result); math.Pow10(int(whole)) == float(v) { // Go is off by a bit for these
		return whole
	}
	return result
}

func rootFilter(v any, c *call) any {
	v, degree := operand(v), operand(c.optional("base", int64(2)))
	if float(v) < 0 || degree == 0 {
		panic(failf("the root is not defined"))
	}
	return operate("**", float(v), 1/degree)
}

// unitLetters are those of the powers of 1024.
const unitLetters = "BKMGTPEZY"

var sizeSyntax = lazyregexp.New(`^\s*(\d*\.?\d+)\s*([A-Za-z]*)\s*$`)

func humanReadable(v any, c *call) any {
	if !isNumber(defined(v)) {
		panic(mismatchf("failed on bad input: expected a number, not %s", describe(v)))
	}
	size, isBits, unit := float(v), c.flag("isbits"), c.text("unit", "")
	power := 0
	for i, letter := range unitLetters {
		if unit == "" && size >= math.Ldexp(1, 10*i) || strings.EqualFold(unit, string(letter)) {
			power = i
		}
	}
	name := "Bytes"
	if isBits {
		name = "bits"
	}
	if power > 0 {
		name = unitLetters[power:power+1] + name[:1]
	}
	return fmt.Sprintf("%.2f %s", math.Ldexp(size, -10*power), name)
}

func humanToBytes(v any, c *call) any {
	m, unit, symbol, word := sizeSyntax().FindStringSubmatch(str(v)), c.text("default_unit", ""), byte('B'), "byte"
	if c.flag("isbits") {
		symbol, word = 'b', "bit"
	}
	if m == nil {
		panic(failf("expected a number and a unit"))
	}
	unit = cmp.Or(m[2], unit, "B")
	power := strings.Index(unitLetters, strings.ToUpper(unit[:1]))
	if power < 0 || len(unit) > 1 && unit[1] != symbol && !strings.Contains(strings.ToLower(unit), word) {
		panic(failf("expected a unit such as M or M%c", symbol))
	}
	return wholePart(math.RoundToEven(math.Ldexp(parseFloat(m[1]), 10*power)))
}

func fileSize(v any, c *call) any {
	size, base, letters, suffix := as[float64](toFloat(defined(v), v)), 1000.0, "kMGTPEZY", "B"
	if c.flag("binary") {
		base, letters, suffix = 1024, "KMGTPEZY", "iB"
	}
	if size == 1 {
		return "1 Byte"
	}
	if size < base {
		return str(wholePart(size)) + " Bytes"
	}
	for size /= base; size >= base && len(letters) > 1; size /= base {
		letters = letters[1:]
	}
	return fmt.Sprintf("%.1f %c%s", size, letters[0], suffix)
}
