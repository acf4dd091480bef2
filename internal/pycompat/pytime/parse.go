package pytime

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const months = "january|february|march|april|may|june|july|august|september|october|november|december"

var patterns = map[string]string{
	"Y": `\d{4}`, "y": `\d\d`, "m": `1[0-2]|0?[1-9]`, "d": `3[01]|[12]\d|[0 ]?[1-9]`, "j": `\d{1,3}`,
	"H": `2[0-3]|[01]?\d`, "I": `1[0-2]|0?[1-9]`, "M": `[0-5]?\d`, "S": `[0-5]?\d`, "f": `\d{1,6}`, "p": `[ap]m`,
	"B": months, "b": `jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec`,
	"A": `(?:mon|tues|wednes|thurs|fri|satur|sun)day`, "a": `mon|tue|wed|thu|fri|sat|sun`,
	"z": `[-+]\d\d:?[0-5]\d|z`, "Z": `[a-z]{3,5}`, "%": `%`,
}

// pythonDirectives are the other letters and flags that some release of Python takes after a percent sign.
const pythonDirectives = "cCDeEFGhklnOPrRtTuUVwWxX:-_^#0123456789"

var layoutPart = lazyregexp.New(`(?s)%.?|\s+|.`)

var errMismatch = errors.New("the text does not match the format, or names a day that does not exist")

// Strptime parses a time. It is naive unless the layout has %z.
func Strptime(text, layout string) (Time, error) {
	var letters []string
	pattern, err := translate(layout, &letters)
	if err != nil {
		return Time{}, err
	}
	re, err := regexp.Compile(`(?i)^` + pattern + `$`)
	if err != nil || !re.MatchString(text) {
		return Time{}, errMismatch
	}
	found := map[string]string{}
	for i, field := range re.FindStringSubmatch(text)[1:] {
		found[letters[i]] = strings.ToLower(strings.TrimSpace(field))
	}
	return assemble(found)
}

// translate returns a regular expression with a group for each of the letters.
func translate(layout string, letters *[]string) (pattern string, err error) {
	for _, part := range layoutPart().FindAllString(layout, -1) {
		letter, isDirective := strings.CutPrefix(part, "%")
		letter = cmp.Or(map[string]string{"e": "d", "h": "b"}[letter], letter)
		switch {
		case strings.TrimSpace(part) == "":
			part = `\s+`
		case !isDirective:
			part = regexp.QuoteMeta(part)
		case shorthands[letter] != "":
			part, _ = translate(shorthands[letter], letters)
		case patterns[letter] == "" && !strings.ContainsAny(letter, pythonDirectives):
			return "", fmt.Errorf("the directive %s is not supported", part)
		case patterns[letter] == "":
			return "", unmet.Errorf("the directive %s is not supported", part)
		default:
			part, *letters = "("+patterns[letter]+")", append(*letters, letter)
		}
		pattern += part
	}
	return pattern, nil
}

func assemble(found map[string]string) (Time, error) {
	number := func(digits string, fallback int) int {
		if n, err := strconv.Atoi(digits); err == nil {
			return n
		}
		return fallback
	}
	year, month, day := number(found["Y"], 1900), number(found["m"], 1), number(found["d"], 1)
	if found["y"] != "" {
		year = 1969 + (number(found["y"], 0)+31)%100
	}
	if name := cmp.Or(found["b"], found["B"]); name != "" {
		month = 1 + strings.Count(months[:strings.Index(months, name)], "|")
	}
	hour := number(found["H"], number(found["I"], 0)%12)
	if found["I"] != "" && found["p"] == "pm" {
		hour += 12
	}
	zone := time.UTC
	if z := strings.ReplaceAll(found["z"], ":", ""); len(z) == len("+0100") {
		zone = time.FixedZone("UTC"+z[:3]+":"+z[3:], 60*(60*number(z[:3], 0)+number(z[:1]+z[3:], 0)))
	}
	t := time.Date(year, time.Month(month), day, hour, number(found["M"], 0), number(found["S"], 0), number((found["f"] + "000000000")[:9], 0), zone)
	if t.Day() != day {
		return Time{}, errMismatch
	}
	return Time{t.AddDate(0, 0, number(found["j"], t.YearDay())-t.YearDay()), found["z"] == ""}, nil
}
