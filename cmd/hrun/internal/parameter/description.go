package parameter

import (
	_ "embed"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

// "go tool mage docs" generates the file.
//
//go:embed comments.json
var builtinComments []byte

// BuiltinComments returns the comments of hrun's own parameters by [Parameter.Key], so
// that they are available without the source.
func BuiltinComments() (comments map[string]string, err error) {
	err = json.Unmarshal(builtinComments, &comments)
	return comments, err
}

// Key identifies the field: "IMPORT/PATH.Type.Field".
func (p Parameter) Key() string {
	return p.Struct.PkgPath() + "." + p.Struct.Name() + "." + p.Field.Name
}

var (
	// Without a colon, only a single value counts: "default 30s, negative for any" says more.
	defaultClause = lazyregexp.New(`[;,.] (?i:default: (.+?)|(?:default|the default is|defaults to) ("[^"]*"|\S+?))(\.?$|[.;] )`)
	goName        = lazyregexp.New(`(^|\. )?\[?\b([a-z]+\.)?[A-Z]\w*(\.[A-Z]\w*)*\]?`)
	camelCase     = lazyregexp.New(`[a-z]\.?[A-Z]`)
)

// Description is a parameter's doc comment in inventory terms. A default that the comment
// states is not part of Text: it has its own column, and the recipe may override it.
type Description struct {
	Text        string
	Default     string // from "; default VALUE"
	DefaultText string // from "; default: WORDS", unless they are "none"
}

// Describe rewrites the parameter's doc comment.
func (p Parameter) Describe(comment string) Description {
	var d Description
	if m := defaultClause().FindStringSubmatch(comment); m != nil {
		comment, d.Default = strings.Replace(comment, m[0], m[3], 1), strings.Trim(m[2], `"`)
		if m[1] != "none" {
			d.DefaultText = strings.ReplaceAll(inventoryNames(m[1], p), "`", "")
		}
	}
	subject := regexp.MustCompile(`^` + p.Field.Name + ` (?:(?:is|are|lists|holds|names) |([a-z]+s ))`)
	comment = subject.ReplaceAllString(comment, "$1")
	comment = strings.NewReplacer(". nil ", ". Omitting it ", ". Nil ", ". Omitting it ", "; nil ", "; omitting it ").Replace(comment)
	if !strings.Contains(comment, ". ") {
		comment = strings.TrimSuffix(comment, ".")
	}
	d.Text = inventoryNames(comment, p)
	return d
}

// inventoryNames replaces the Go names of a field and its siblings with parameter names.
// It leaves words that may be plain English: acronyms, products such as Corosync, and the
// first word of a later sentence.
func inventoryNames(text string, p Parameter) string {
	return goName().ReplaceAllStringFunc(text, func(match string) string {
		word, startsSentence := strings.CutPrefix(match, ". ")
		name, t := parameterPath(p.Struct, strings.Trim(word, "[]"))
		if name == "" || !camelCase().MatchString(word) && (startsSentence || word == strings.ToUpper(word) || t.Kind() == reflect.Struct) {
			return match
		}
		return strings.TrimSuffix(match, word) + "`" + name + "`"
	})
}

// parameterPath turns "Corosync.TwoNode" into "corosync.two_node" and its type. The name
// is empty if t has no such parameter.
func parameterPath(t reflect.Type, path string) (string, reflect.Type) {
	var names []string
	for part := range strings.SplitSeq(path, ".") {
		if t.Kind() != reflect.Struct {
			return "", nil
		}
		field, found := t.FieldByName(part)
		name, settable := inventory.ParameterName(field)
		if !found || !settable {
			return "", nil
		}
		names, t = append(names, name), field.Type
	}
	return strings.Join(names, "."), t
}
