package jinja

import (
	"strings"
	"time"
)

// A filter, a test or a function is pure if the same arguments always give the same result. One
// that is not listed here counts as volatile, so that no command runs ahead on its word.

// noteVolatile tells the environment about a call that is not known to be pure.
func (c *call) noteVolatile(name string, isPure func(string) bool) {
	name = name[strings.LastIndexByte(name, '.')+1:]
	if isPure(name) {
		return
	}
	if c.env.Volatile != nil {
		c.env.Volatile()
	}
	if c.env.Varies != nil && name != "password_hash" && name != "vault" {
		c.env.Varies()
	}
}

func isPureFilter(name string) bool {
	switch name {
	case "abs", "attr", "b64decode", "b64encode", "basename", "batch", "bool", "capitalize", "center", "checksum", "cidr_merge",
		"combinations", "combine", "comment", "commonpath", "count", "d", "default", "dict2items", "dict_kv", "dictsort",
		"difference", "dirname", "e", "escape", "extract", "filesizeformat", "first", "flatten", "float", "forceescape",
		"format", "from_json", "from_yaml", "from_yaml_all", "groupby", "hash", "human_readable", "human_to_bytes", "indent",
		"int", "intersect", "ipaddr", "ipmath", "ipsubnet", "ipv4", "ipv6", "ipwrap", "items", "items2dict", "join",
		"json_query", "last", "length", "list", "log", "lower", "mandatory", "map", "max", "md5", "min", "network_in_network",
		"network_in_usable", "next_nth_usable", "normpath", "nthhost", "path_join", "permutations", "pow", "pprint",
		"previous_nth_usable", "product", "quote", "reduce_on_network", "regex_escape", "regex_findall", "regex_replace",
		"regex_search", "reject", "rejectattr", "rekey_on_member", "replace", "reverse", "root", "round", "safe", "select",
		"selectattr", "sha1", "slice", "sort", "split", "splitext", "string", "striptags", "subelements", "sum",
		"symmetric_difference", "ternary", "title", "to_datetime", "to_json", "to_nice_json", "to_nice_yaml", "to_uuid",
		"to_yaml", "tojson", "trim", "truncate", "type_debug", "union", "unique", "unvault", "upper", "urldecode", "urlencode",
		"urlsplit", "version_sort", "win_basename", "win_dirname", "win_splitdrive", "wordcount", "wordwrap", "xmlattr", "zip",
		"zip_longest":
		return true
	case "expanduser", "expandvars", "relpath": // if they need the control node, they say so with a lookup
		return true
	}
	return false
}

func isPureTest(name string) bool {
	switch name {
	case "!=", "<", "<=", "==", ">", ">=", "abs", "all", "any", "boolean", "callable", "change", "changed", "contains",
		"defined", "divisibleby", "eq", "equalto", "even", "failed", "failure", "false", "falsy", "filter", "finished", "float",
		"ge", "greaterthan", "gt", "in", "integer", "is_abs", "isnan", "issubset", "issuperset", "iterable", "le", "lessthan",
		"lower", "lt", "mapping", "match", "nan", "ne", "none", "number", "odd", "reachable", "regex", "sameas", "search",
		"sequence", "skip", "skipped", "started", "string", "subset", "succeeded", "success", "successful", "superset", "test",
		"timedout", "true", "truthy", "undefined", "unreachable", "upper", "uri", "url", "urn", "vault_encrypted", "version",
		"version_compare":
		return true
	}
	return false
}

func isPureFunction(name string) bool {
	switch name {
	case "cycler", "dict", "joiner", "namespace", "range", "undef":
		return true
	case "lookup", "q", "query": // the environment knows its plugins
		return true
	}
	return false
}

// recorded returns a value that differs each time; see [Environment.Record].
func recorded[T any](c *call, name string, compute func() (T, error)) T {
	if c.env.Record == nil {
		return must(compute())
	}
	return as[T](must(c.env.Record(name, func() (any, error) { return compute() })))
}

// clock returns the current time. A recorded one keeps its time zone.
func (c *call) clock() time.Time {
	if c.env.Record == nil {
		return time.Now()
	}
	parts := recorded(c, "clock", func() ([]any, error) {
		t := time.Now()
		zone, offset := t.Zone()
		return []any{t.UnixNano(), zone, int64(offset)}, nil
	})
	return time.Unix(0, as[int64](parts[0])).In(time.FixedZone(as[string](parts[1]), int(as[int64](parts[2]))))
}
