package pam

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

// stamp starts the second line of a file that has been edited. The host adds the time.
const stamp = "# Updated by Ansible"

func pamd(c *module.Call) (module.Result, error) {
	c.Require("name", "type", "control", "module_path")
	types := []string{"", "account", "-account", "auth", "-auth", "password", "-password", "session", "-session"}
	e := service{
		State: c.Choice("state", "updated", "before", "after", "args_present", "args_absent", "absent"),
		Match: rule{Type: c.Choice("type", types...), Control: control(c.String("control")), Module: c.String("module_path")},
		New:   rule{Type: c.Choice("new_type", types...), Control: control(c.String("new_control")), Module: c.String("new_module_path")},
	}
	given := c.Strings("module_arguments")
	e.SetArguments, e.New.Arguments = len(given) > 0, argument().FindAllString(strings.Join(given, " "), -1)
	switch e.State {
	case "before", "after":
		c.Require("new_type", "new_control", "new_module_path")
	case "args_present", "args_absent":
		c.Require("module_arguments")
	}
	switch {
	case e.State == "args_present" && slices.ContainsFunc(e.New.Arguments, func(a string) bool { return a[0] == '[' }):
		c.Invalid("args_present cannot add arguments in brackets; use the state updated")
	case e.New.Control != "" && !validControl().MatchString(e.New.Control):
		c.Invalid("%q is not a valid control; see pam.conf(5)", e.New.Control)
	case strings.ContainsAny(e.New.Module, " \t\n#"):
		c.Invalid("%q is not the path of a module", e.New.Module)
	}
	file := hostfile.Join(cmp.Or(c.String("path"), "/etc/pam.d"), c.String("name"))
	o, err := c.Do(textfile.Edit{
		Path: file, Editor: e, Required: true, Backup: c.Bool("backup", false),
		Then: stampHeading, Besides: effect.Tree.Of(file),
	})
	if err != nil {
		return nil, err
	}
	before, _ := filecall.Edited(o)
	_, changes := e.apply(parseRules(before.Text))
	return module.Result{"change_count": changes, "backupdest": filecall.Backup(o)}, nil
}

// service edits the rules of a PAM service that equal Match.
type service struct {
	State        string // of the module
	Match, New   rule
	SetArguments bool
}

// Edit reformats all rules if it changes one.
func (s service) Edit(old string) (string, error) {
	rules, changes := s.apply(parseRules(old))
	if changes == 0 {
		return old, nil
	}
	var lines []string
	for _, r := range rules {
		lines = append(lines, r.String())
	}
	switch {
	case len(lines) < 2:
		lines = slices.Insert(lines, 0, "", stamp)
	case strings.HasPrefix(lines[1], stamp):
		lines[1] = stamp
	default:
		lines = slices.Insert(lines, 1, stamp)
	}
	return textfile.Join(lines), nil
}

func (s service) apply(old []rule) (rules []rule, changes int) {
	for i, r := range old {
		if !r.matches(s.Match) {
			rules = append(rules, r)
			continue
		}
		with := []rule{r}
		switch s.State {
		case "absent":
			with = nil
		case "before":
			// Like Ansible, this drops the comments between the rule and the one above.
			above := len(rules)
			for above > 0 && rules[above-1].remark() {
				above--
			}
			if above == 0 {
				with = []rule{s.New, r}
			} else if !rules[above-1].matches(s.New) {
				rules, with = rules[:above], []rule{s.New, r}
			}
		case "after":
			below := slices.IndexFunc(old[i+1:], func(r rule) bool { return !r.remark() })
			if below < 0 || !old[i+1+below].matches(s.New) {
				with = []rule{r, s.New}
			}
		default:
			with[0] = s.update(r)
		}
		if len(with) != 1 || with[0].String() != r.String() {
			changes++
		}
		rules = append(rules, with...)
	}
	return rules, changes
}

func (s service) update(r rule) rule {
	given := s.New.Arguments
	r.Arguments = slices.Clone(r.Arguments)
	switch s.State {
	case "updated":
		r.Type, r.Control, r.Module = cmp.Or(s.New.Type, r.Type), cmp.Or(s.New.Control, r.Control), cmp.Or(s.New.Module, r.Module)
		if s.SetArguments {
			r.Arguments, r.Comment = given, nil
		}
	case "args_absent":
		r.Arguments = slices.DeleteFunc(r.Arguments, func(a string) bool { return slices.Contains(given, a) })
	case "args_present":
		for _, a := range given {
			if !strings.Contains(a, "=") && !slices.Contains(r.Arguments, a) {
				r.Arguments = append(r.Arguments, a)
			}
		}
		for _, a := range given {
			if key, _, ok := strings.Cut(a, "="); ok {
				r.Arguments = assign(r.Arguments, key+"=", a)
			}
		}
	}
	return r
}

// assign replaces the arguments that have the prefix, or else appends one.
func assign(arguments []string, prefix, argument string) []string {
	for i, a := range arguments {
		if strings.HasPrefix(a, prefix) {
			arguments[i] = argument
		}
	}
	if slices.Contains(arguments, argument) {
		return arguments
	}
	return append(arguments, argument)
}

// stampHeading appends the time, in microseconds, to the second line of "$p". BusyBox may not know %N.
const stampHeading = `now=$(date +%Y-%m-%dT%H:%M:%S.%N) &&
case ${now#*.} in '' | *[!0-9]*) now=${now%.*}.000000 ;; *) now=${now%???} ;; esac &&
sed -i "2s/\$/ - $now/" "$p"`
