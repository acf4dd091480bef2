package fileattr

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Below gives everything below a directory attributes and times. Its scripts follow a look at the directory.
type Below struct {
	Attributes         Attributes
	Modified, Accessed string // each is empty, [Now], or in the host's time zone and the form of time.DateTime
	Follow             bool   // also what links lead to
}

// walk returns the script that runs find(1) with an expression on everything below $p, and
// with Follow also on what its links lead to. Loops of links make find fail, so the second
// walk is judged only by its effect. The outer find must not see the braces of the inner one.
//
// The expression must not be in parentheses, where BusyBox never runs "-exec ... {} +".
func (d Below) walk(expression func(followed bool) sh.Script) sh.Script {
	through := `find -L "$@" -type l -o ` + expression(true) + ` 2>/dev/null; :`
	return sh.Lines(
		`find "$p" -mindepth 1 `+expression(false),
		hosttask.If(d.Follow, `find "$p" -type l -exec sh -c `+sh.Word(strings.ReplaceAll(string(through), "{}", `{""}`))+" sh {} +"),
	)
}

// NoFind takes the place of the listing on a host without find(1).
const NoFind = "\nno find\n"

// List prints each combination of attributes that occurs below the directory once, so its
// output does not grow with the tree. The changes use the same walk, so the shell confirms an empty listing.
func (d Below) List(l hostfile.Look) sh.Script {
	format := hostfile.Ownership
	if l.Modified {
		format += "\nmodified %y"
	}
	if l.Accessed {
		format += "\naccessed %x"
	}
	return `command -v find >/dev/null || { printf %s ` + sh.Word(NoFind) + `; exit; }
case $s in 'is 4'*) ;; *) exit 0 ;; esac
` + hosttask.If(d.Follow, hostfile.VetBelow) + `export format=` + sh.Word(format) + "\n" + hosttask.If(l.Context, `if `+atomicwrite.SELinux+`; then format="$format
context %C"; fi
`) + "echo\nlisted=$({ " + d.walk(func(followed bool) sh.Script {
		return "-exec stat " + hosttask.If(followed, "-L ") + `-c "$format" {} +`
	}) + ` || echo failed; } | sort -u) || exit
if [ -n "$listed" ]; then printf '%s\n' "$listed"; elif ` + atomicwrite.HasEntries(`"$p"`) + `; then echo failed; fi`
}

// Plan plans the changes inside the directory from the output of List.
func (d Below) Plan(f hostfile.File, got string) (steps []tasks.Step, settles bool, err error) {
	a := d.Attributes.Resolved(f)
	type class struct {
		directory bool
		mode      uint32
	}
	strangers, modes, stale := map[string]bool{}, map[class]uint32{}, map[string]bool{}
	settles = true
	for line := range strings.Lines(strings.TrimPrefix(got, "\n")) {
		line = strings.TrimSuffix(line, "\n")
		s, ok := hostfile.ParseStatus(line)
		switch word, value, _ := strings.Cut(line, " "); {
		case word == "modified":
			stale[word] = stale[word] || !strings.HasPrefix(value, d.Modified+".000000000")
		case word == "accessed":
			stale[word] = stale[word] || !strings.HasPrefix(value, d.Accessed+".000000000")
		case word == "context":
			c, _ := Attributes{Context: a.Context}.Plan(hostfile.File{Context: value})
			stale[word] = stale[word] || !c.Empty()
		case !ok:
			return nil, false, fmt.Errorf("cannot read everything below %s", f.Path)
		default:
			if user, group := a.Owns(s); !user || !group {
				strangers[s.User+":"+s.Group], s.Mode = true, AfterChown(s)
			}
			k := class{s.Kind == hostfile.Directory, s.Mode}
			if want := a.Mode.Apply(k.mode, k.directory); want != k.mode && s.Kind != hostfile.Link {
				modes[k], settles = want, settles && a.Mode.Settles(k.mode, k.directory)
			}
		}
	}
	add := func(field, was, want string, expression func(followed bool) sh.Script) {
		steps = append(steps, tasks.Step{Op: tasks.Update, Field: field + " of all below", Was: was, Want: want, Do: "p=" + sh.Word(f.Final.At) + "\n" + d.walk(expression)})
	}
	if len(strangers) > 0 {
		add("owner", strings.Join(slices.Sorted(maps.Keys(strangers)), ", "), d.Attributes.Owners(), func(followed bool) sh.Script {
			owned := hosttask.If(a.Owner != "", " -user "+sh.Word(a.Owner)) + hosttask.If(a.Group != "", " -group "+sh.Word(a.Group))
			return `! \(` + owned + ` \) -exec chown ` + hosttask.If(!followed, "-h ") + sh.Word(a.Owners()) + " {} +"
		})
	}
	if len(modes) > 0 {
		var was, want, alternatives []string
		for _, k := range slices.SortedFunc(maps.Keys(modes), func(x, y class) int { return cmp.Compare(fmt.Sprint(x), fmt.Sprint(y)) }) {
			kind, noun := "! -type l ! -type d", "files"
			if k.directory {
				kind, noun = "-type d", "directories"
			}
			was, want = append(was, noun+" "+hostfile.Octal(k.mode)), append(want, noun+" "+hostfile.Octal(modes[k]))
			alternatives = append(alternatives, fmt.Sprintf("%s -perm %04o -exec %s {} +", kind, k.mode, Chmod(modes[k])))
		}
		add("mode", strings.Join(was, ", "), strings.Join(want, ", "), func(bool) sh.Script { return sh.Script(strings.Join(alternatives, " -o ")) })
	}
	if stale["context"] {
		add("secontext", "other", strings.Join(a.Context[:], ":"), func(followed bool) sh.Script {
			chcon := "-exec chcon" + hosttask.If(!followed, " -h")
			for i, part := range a.Context {
				chcon += hosttask.If(part != "", " -"+sh.Script("urtl"[i:i+1])+" "+sh.Word(part))
			}
			return chcon + " {} +"
		})
	}
	for _, x := range [][4]string{{"modified", "mtime", "-m", d.Modified}, {"accessed", "atime", "-a", d.Accessed}} {
		if stale[x[0]] || x[3] == Now {
			add(x[1], "other", x[3], func(followed bool) sh.Script { return "-exec " + Touch(x[2], x[3], !followed) + " {} +" })
		}
	}
	return steps, settles && d.Accessed == "", nil // reading a directory changes its access time
}

// Now stands for the current time.
const Now = "now"

// Touch returns the command, without its paths, that sets one time.
func Touch(option, want string, link bool) sh.Script {
	return "touch -c " + sh.Script(option) + hosttask.If(link, " -h") + hosttask.If(want != Now, " -d "+sh.Word(want))
}
