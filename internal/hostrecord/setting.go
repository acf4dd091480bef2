package hostrecord

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Variable is the inventory variable that turns the record on. It is a boolean, or the name of the project.
const Variable = "hrun_record"

// Setting is what a value of [Variable] means.
type Setting struct {
	On      bool
	Project string // empty for a boolean
	Unclear string // the value, if it is not a boolean but is taken as false, or is a name that starts with a "no"
}

// SettingOf returns the setting of a host.
func SettingOf(host inventory.Host) Setting {
	if _, set := host.Vars[Variable]; !set { // each run asks this of all hosts
		return parseSetting("")
	}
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
	case startsWithFalse(text):
		return Setting{On: true, Project: text, Unclear: text}
	}
	return Setting{On: true, Project: text}
}

func startsWithFalse(text string) bool {
	first := strings.ToLower(strings.Fields(text)[0]) // a blank text reads as no
	return slices.Contains([]string{"off", "no", "false", "never"}, first)
}

// readsAsNo reports whether a text is a word for no with a remark, or says no and names nothing else. So
// "off until May" and "no_record" do, and "no-code" and "off site" do not.
func readsAsNo(text string) bool {
	if isNegative(text) {
		return true
	}
	if remark := strings.IndexAny(text, "#;,("); remark >= 0 { // an INI file leaves a comment in the value
		text = text[:remark]
	}
	if isNoWithRemark(strings.Fields(text)) {
		return true
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	namesSomething := slices.ContainsFunc(words, func(w string) bool { return !isNegative(w) && !isFiller(w) })
	return len(words) == 0 || isNegative(strings.Join(words, "")) || slices.ContainsFunc(words, isNegative) && !namesSomething
}

func isNoWithRemark(words []string) bool {
	if len(words) < 2 {
		return false
	}
	first := strings.TrimRight(words[0], ".:!")
	if len(first) < 2 || !isNegative(first) {
		return false
	}
	if words[0] != "non" && slices.Contains(strings.Fields("prod production live staging stage dev development test testing qa ci"), words[1]) {
		return true
	}
	mayStartName := slices.Contains(strings.Fields("off no non false null nil never nothing negative skip don of"), words[0])
	return !mayStartName || !strings.ContainsFunc(words[1], unicode.IsLetter) || slices.ContainsFunc(words[1:], isOfRemark)
}

// isOfRemark matches the words that say when, where or why the record is off, or that stand for the record.
func isOfRemark(word string) bool {
	word = strings.TrimFunc(word, unicode.IsPunct)
	return word == "" || isNegative(word) || isFiller(word) || slices.Contains(strings.Fields(`
		until till til since while during after before when today later again ever always forever anymore longer more
		temporarily temporary temp currently permanently completely entirely really intentionally deliberately
		in at to from except only everywhere because as by per due if unless but too see ask todo fixme default
		i we you it this that is was need needed wanted required disk space
		records history log logs logging undo copies tracking`), word)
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
