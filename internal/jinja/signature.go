package jinja

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// An argument that only this package refuses is an unmet need. One that Python refuses too is an ordinary
// failure, which a playbook may ignore. These tables tell them apart.

const anyParameter = "*"

// filterParameters has the named parameters that filters have in some release of Ansible. Others have none.
var filterParameters = map[string]string{
	"attr":                        "name",
	"b64decode b64encode":         "encoding urlsafe",
	"batch slice":                 "linecount slices fill_with",
	"center":                      "width",
	"checksum sha1":               "hash_func",
	"cidr_merge":                  "action",
	"combinations permutations":   "r",
	"combine":                     "recursive list_merge",
	"comment format regex_search": anyParameter,
	"d default":                   "default_value boolean",
	"dict2items items2dict":       "key_name value_name",
	"dict_kv":                     "key",
	"dictsort":                    "case_sensitive by reverse",
	"difference intersect union":  "b",
	"extract":                     "container morekeys",
	"filesizeformat":              "binary",
	"flatten":                     "levels skip_nulls",
	"float":                       "default",
	"from_json":                   "profile cls object_hook object_pairs_hook parse_constant parse_float parse_int strict",
	"groupby":                     "attribute default case_sensitive",
	"hash":                        "hashtype",
	"human_readable":              "isbits unit",
	"human_to_bytes":              "default_unit isbits",
	"indent":                      "width first blank",
	"int":                         "default base",
	"ipaddr ipv4 ipv6 ipwrap":     "query version alias",
	"ipmath":                      "amount",
	"ipsubnet nthhost":            "query index",
	"join":                        "d attribute",
	"json_query":                  "expr",
	"log root":                    "base",
	"mandatory":                   "msg",
	"map":                         "attribute default",
	"max min unique":              "case_sensitive attribute",
	"network_in_network":          "test",
	"network_in_usable":           "test",
	"next_nth_usable":             "offset",
	"password_hash":               "hashtype salt salt_size rounds ident",
	"pow":                         "y",
	"previous_nth_usable":         "offset",
	"product":                     "repeat",
	"random":                      "start step seed",
	"realpath zip":                "strict",
	"reduce_on_network":           "network",
	"regex_escape":                "re_type",
	"regex_findall":               "regex multiline ignorecase",
	"regex_replace":               "pattern replacement ignorecase multiline count mandatory_count",
	"reject rejectattr":           anyParameter,
	"rekey_on_member":             "key duplicates",
	"relpath":                     "start",
	"replace":                     "old new count",
	"round":                       "precision method",
	"select selectattr":           anyParameter,
	"shuffle":                     "seed",
	"sort":                        "reverse case_sensitive attribute",
	"split":                       "sep maxsplit",
	"strftime":                    "second utc",
	"subelements":                 "subelements skip_missing",
	"sum":                         "attribute start",
	"symmetric_difference":        "b",
	"ternary":                     "true_val false_val none_val",
	"to_datetime":                 "format",
	"to_json to_nice_json":        jsonParameters,
	"to_uuid":                     "namespace",
	"to_yaml to_nice_yaml":        yamlParameters,
	"tojson":                      "indent",
	"trim":                        "chars",
	"truncate":                    "length killwords end leeway",
	"urldecode":                   "encoding errors",
	"urlsplit":                    "query alias",
	"vault unvault":               "secret salt vault_id vaultid wrap_object",
	"version_sort":                "reverse",
	"wordwrap":                    "width break_long_words wrapstring break_on_hyphens",
	"xmlattr":                     "autospace",
	"zip_longest":                 "fillvalue",
}

const (
	jsonParameters = "allow_nan check_circular cls default ensure_ascii indent preprocess_unsafe profile separators skipkeys sort_keys vault_to_text"
	yamlParameters = "allow_unicode canonical default_flow_style default_style encoding explicit_end explicit_start indent line_break " +
		"sort_keys stream tags vault_behavior version width"
	textMethodParameters = "bytes_per_sep count encoding errors keepends maxsplit sep tabsize"
)

// testParameters is like filterParameters.
var testParameters = map[string]string{
	"contains":                "value",
	"divisibleby":             "num",
	"falsy truthy":            "convert_bool",
	"in":                      "seq",
	"is_same_file same_file":  "f2",
	"issubset subset":         "b",
	"issuperset superset":     "b",
	"match regex search":      "pattern ignorecase multiline match_type",
	"sameas":                  "other",
	"uri url":                 "schemes",
	"version version_compare": "version operator strict version_type",
}

// rejectTypos fails for a remaining argument that a filter or a test does not have in Python either.
func (c *call) rejectTypos(table map[string]string, name string) {
	if len(c.names) == 0 {
		return
	}
	short := name[strings.LastIndexByte(name, '.')+1:]
	known := ""
	for names, parameters := range table {
		if slices.Contains(strings.Fields(names), short) {
			known = parameters
		}
	}
	c.rejectAllBut(known)
}

func (c *call) rejectAllBut(parameters string) {
	for _, name := range c.names {
		if parameters != anyParameter && !slices.Contains(strings.Fields(parameters), name) {
			panic(failf("the argument %s is not supported", name))
		}
	}
}

// pythonEncoding matches the families of Python's codecs and of their aliases, without punctuation.
var pythonEncoding = lazyregexp.New(`^(?:u(?:tf)?(?:7|8|8sig|8ucs\d|(?:16|32)(?:[bl]e)?)|utf|us|(?:us)?ascii|l(?:atin)?\d*)$|` +
	`^(?:\d|ansi|arabic|asmo|big5|charmap|chinese|cp|cs|cyrillic|ebcdic|ecma|elot|euc|gb|greek|hebrew|hkscs|hp|hz|ibm|idna|iso|johab|koi|korean|` +
	`ks|kz|mac|ms|palmos|pt|punycode|r8|raw|rk|roman|ruscii|strk|thai|tis|uhc|unicode|windows|xmac)|jis`)

// EncodingError returns the error for an encoding that hrun lacks. It is an unmet need if Python may have it.
func EncodingError(name, message string) error {
	name = strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
	if pythonEncoding().MatchString(name) {
		return unmet.Mark(errors.New(message))
	}
	return errors.New(message)
}
