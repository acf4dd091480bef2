package hostrecord

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Variable is the inventory variable that turns the record on. It is a boolean, or the name of the project.
const Variable = "hrun_record"

// Setting is what a value of [Variable] means.
type Setting struct {
	On      bool
	Project string // empty for a boolean
	Unclear string // the value, if it is not a boolean but is taken as false
}

// SettingOf returns the setting of a host.
func SettingOf(host inventory.Host) Setting {
	var text string
	_ = host.Decode(Variable, &text) // the inventory has validated it
	return parseSetting(text)
}

func parseSetting(text string) Setting {
	on, isBoolean := value.ParseBool(text)
	switch {
	case isBoolean || text == "":
		return Setting{On: on}
	case readsAsNo(strings.ToLower(text)):
		return Setting{Unclear: text}
	}
	return Setting{On: true, Project: text}
}

// readsAsNo reports whether a text starts with a separate word for no, or says no and names nothing else. So
// "off until May" and "no_record" do, and "no-code" does not.
func readsAsNo(text string) bool {
	if isNegative(text) {
		return true
	}
	if remark := strings.IndexAny(text, "#;,("); remark >= 0 { // an INI file leaves a comment in the value
		text = text[:remark]
	}
	first, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	if len(first) > 1 && isNegative(first) {
		return true
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	namesSomething := slices.ContainsFunc(words, func(w string) bool { return !isNegative(w) && !isFiller(w) })
	return len(words) == 0 || isNegative(strings.Join(words, "")) || slices.ContainsFunc(words, isNegative) && !namesSomething
}

func isNegative(word string) bool {
	negatives := strings.Fields(`f n no n0 0ff noo nope nah nay nein non not dont don never of off offf none null nil nothing
		unset undefined absent omit skip inactive negative deactivate deactivated norecord`)
	isTypo := func(of string) bool { return spelling.Within(word, of, 1) <= 1 }
	letters := string(slices.Sorted(slices.Values([]byte(word))))
	hasLettersOfFalse := strings.HasPrefix(word, "f") && (letters == "aefls" || letters == "afls")
	isZero := strings.Trim(word, "0") == ""
	return slices.Contains(negatives, word) || isZero || isTypo("false") || hasLettersOfFalse || isTypo("disabled") || isTypo("disable")
}

// isFiller matches the other words of phrases such as "turned off", "don't record" and "n/a".
func isFiller(word string) bool {
	return slices.Contains(strings.Fields("a t do yet for now here thanks please way turn turned switched set on enabled record recording"), word)
}
