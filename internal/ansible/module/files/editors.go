package files

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/edit"
)

// rewriteOf reads the arguments that the editing modules share.
func rewriteOf(c *module.Call, create bool, missing string) rewrite {
	c.Require("path")
	r := rewrite{Path: pathArg(c, "path"), Encoding: encodingArg(c, "encoding"), Writer: writerOf(c, filecall.Read(c.Args)), Missing: missing}
	r.Writer.Parents = c.Bool("create", create)
	return r
}

// optional returns an argument for which empty text differs from none.
func optional(c *module.Call, name string) edit.Optional {
	return edit.Optional{Text: c.String(name), Given: c.Has(name)}
}

func absentArg(c *module.Call) bool { return c.Choice("state", "present", "absent") == "absent" }

func runLine(c *module.Call) (module.Result, error) {
	c.Exclusive("insertbefore", "insertafter")
	c.Exclusive("regexp", "search_string")
	c.Exclusive("backrefs", "search_string")
	r := rewriteOf(c, false, "%s does not exist; set create to true to make it")
	l := edit.Line{
		Line: c.String("line"), Regexp: optional(c, "regexp"), Search: optional(c, "search_string"), After: c.String("insertafter"), Before: c.String("insertbefore"),
		Backrefs: c.Bool("backrefs", false), First: c.Bool("firstmatch", false), Absent: absentArg(c),
	}
	switch {
	case l.Absent && !l.Regexp.Given && !l.Search.Given && !c.Has("line"):
		c.Invalid("state=absent needs line, regexp or search_string to tell which lines to remove")
	case !l.Absent && l.Backrefs && !l.Regexp.Given:
		c.Invalid("backrefs needs a regexp whose groups it can refer to")
	case !l.Absent && !c.Has("line"):
		c.Invalid("line is required unless state is absent")
	case l.Regexp == edit.Optional{Given: true}, l.Search == edit.Optional{Given: true}:
		c.Warn("lineinfile: an empty regexp or search_string matches every line, and so replaces the last one; write '^' if you mean that")
	}
	r.Editor, r.Optional = l, l.Absent
	w, result, err := r.do(c)
	switch {
	case err != nil:
		return result, err
	case l.Absent && !w.before.Final.Exists():
		return module.Result{"msg": "file not present"}, nil
	case l.Absent:
		result["found"] = w.Count
	}
	w.mentionAttributes(result)
	result["diff"] = w.diff(c.Diff)
	if w.known || !r.Writer.Backup {
		result["backup"] = w.backup
	}
	return result, nil
}

func runBlock(c *module.Call) (module.Result, error) {
	c.Exclusive("insertbefore", "insertafter")
	r := rewriteOf(c, false, "%s does not exist")
	or := func(name, fallback string) string {
		if c.Has(name) {
			return c.String(name)
		}
		return fallback
	}
	marker := or("marker", "# {mark} ANSIBLE MANAGED BLOCK")
	b := edit.Block{
		Text: c.String("block"), After: optional(c, "insertafter"), Before: optional(c, "insertbefore"), Absent: absentArg(c),
		Begin: strings.ReplaceAll(marker, "{mark}", or("marker_begin", "BEGIN")), End: strings.ReplaceAll(marker, "{mark}", or("marker_end", "END")),
		BlankBefore: c.Bool("prepend_newline", false), BlankAfter: c.Bool("append_newline", false),
	}
	r.Editor, r.Optional = b, b.Absent && r.Writer.Parents
	w, result, err := r.do(c)
	switch {
	case err != nil:
		return result, err
	case !w.before.Final.Exists() && b.Absent:
		return module.Result{"msg": "File " + w.before.Path + " not present"}, nil
	case !w.before.Final.Exists():
		result["msg"] = "File created"
	}
	w.mentionAttributes(result)
	result["diff"] = w.diff(c.Diff)
	return result, nil
}

func runReplace(c *module.Call) (module.Result, error) {
	c.Require("path", "regexp")
	r := rewriteOf(c, false, "%s does not exist")
	r.Editor = edit.Replace{Regexp: c.String("regexp"), With: c.String("replace"), After: c.String("after"), Before: c.String("before")}
	if _, err := r.Editor.Edit(""); err != nil { // a bad pattern is reported whatever the host has
		c.Invalid("%w", err)
	}
	w, result, err := r.do(c)
	if err != nil {
		return result, err
	}
	w.mentionAttributes(result)
	result["rc"] = 0
	if w.changed && c.Diff {
		result["diff"] = map[string]any{"before": w.old, "after": w.Text, "before_header": w.before.Path, "after_header": w.before.Path}
	}
	return result, nil
}

func runINI(c *module.Call) (module.Result, error) {
	c.Exclusive("value", "values")
	r := rewriteOf(c, true, "%s does not exist; set create to true to make it")
	ini := edit.INI{
		Section: c.String("section"), Option: c.String("option"), Values: c.Strings("values"), Absent: absentArg(c),
		Exclusive: c.Bool("exclusive", true), Tight: c.Bool("no_extra_spaces", false), IgnoreSpaces: c.Bool("ignore_spaces", false),
		Bare: c.Bool("allow_no_value", false), Inactive: c.Bool("modify_inactive_option", true),
	}
	if c.Has("value") {
		ini.Values = []string{c.String("value")}
	}
	if !ini.Absent && !ini.Bare && len(ini.Values) == 0 {
		return failed(cmp.Or(c.Err(), error(failf("the option has no value: set value or values, or allow_no_value"))))
	}
	if ini.Section == "" && ini.Option == "" {
		c.Unsupported("hrun needs a section or an option")
	}
	for _, condition := range c.Dicts("section_has_values") {
		args, err := sectionCondition().Bind(condition)
		if err != nil {
			return nil, err
		}
		setting := edit.Setting{Option: args.String("option"), Values: args.Strings("values")}
		if args.Has("value") {
			setting.Values = []string{args.String("value")}
		}
		if args.Err() != nil {
			return nil, args.Err()
		}
		ini.Having = append(ini.Having, setting)
	}
	r.Follow = c.Bool("follow", false)
	r.Editor, r.ReplaceLink = ini, !r.Follow
	w, result, err := r.do(c)
	if err != nil {
		return result, err
	}
	result["path"], result["diff"] = w.before.Path, w.diff(c.Diff)[0]
	if w.known {
		w.after.Describe(result)
	}
	return result, nil
}
