package sysctl

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// resets reports whether changing the parameter resets others (see ip-sysctl in
// the kernel documentation), so that it must be set first at boot.
func (v Value) resets() bool {
	return slices.Contains([]string{"net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding", "net.ipv6.conf.all.forwarding"}, canonical(v.Key))
}

// keep returns the path of the key's own file.
func (v Value) keep(order string) string {
	return "/etc/sysctl.d/" + order + "-hrun-" + strings.ReplaceAll(v.Key, "/", "-") + ".conf"
}

// former marks the lines of the file that earlier versions kept such a value in. It
// is read later at boot, and would win.
const former = "former "

// probeBoot checks whether the file would be ignored or overridden at boot.
func (v Value) probeBoot() sh.Script {
	switch {
	case v.File == "" && v.resets():
		f := sh.Word(v.keep("60"))
		return "if [ -f " + f + ` ]; then ` + marked.Print(former, f) + " || exit; fi\n"
	case v.File == "" || path.Base(path.Dir(v.File)) == "sysctl.d":
		return ""
	}
	// If the file is missing, busybox 1.37 resolves a link to it from the working directory.
	unread := `n=unread
for l in ` + files + `; do
	if [ -L "$l" ] && [ "$(cd "${l%/*}" && readlink -f "$l")" = "$(readlink -f ` + sh.Word(v.File) + `)" ]; then n=; fi
done
`
	if v.File == last {
		return "if [ -d /run/systemd/system ]; then\n" + unread + `if [ -n "$n" ]; then echo "$n"; exit; fi
fi
`
	}
	return unread + `[ -z "$n" ] || echo "$n"
`
}

const (
	// files lists the files that systemd reads at boot. If names collide, the
	// first wins.
	files = `/etc/sysctl.d/*.conf /run/sysctl.d/*.conf /usr/local/lib/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf`

	// last is read last by other init systems. systemd reads it only through a
	// link.
	last = "/etc/sysctl.conf"
)

// probeOthers prints the lines that set the parameter at boot, each after the path of
// its file.
func (v Value) probeOthers() sh.Script {
	if path.Dir(v.text().Path) != "/etc/sysctl.d" {
		return ""
	}
	key := strings.NewReplacer(".", "[./]", "/", "[./]").Replace(v.Key)
	return `set --
for f in ` + files + `; do
	case " $* " in *"/${f##*/} "*) ;; *) set -- "$@" "$f" ;; esac
done
[ -d /run/systemd/system ] || set -- "$@" ` + last + `
` + sh.Cmd("grep", "-HsE", "^[[:space:]-]*"+key+"[[:space:]]*=") + ` "$@"
`
}

// cutOthers returns what probeOthers has printed, and the rest.
func cutOthers(got string) (others, rest string) {
	rest = got
	for strings.HasPrefix(rest, "/") {
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return got[:len(got)-len(rest)], rest
}

// overruled returns a warning if a file that is read later at boot sets another value.
func (v Value) overruled(others string) string {
	order := func(file string) string {
		if file == last {
			return "~"
		}
		return path.Base(file)
	}
	own, by, value := v.text().Path, "", ""
	for line := range strings.Lines(others) {
		file, rest, _ := strings.Cut(line, ":")
		key, is, ok := setting(rest)
		if ok && key == canonical(v.Key) && order(file) > order(own) && order(file) >= order(by) && !(v.resets() && file == v.keep("60")) {
			by, value = file, text.Squeeze(is)
		}
	}
	if by == "" || v.is(value) {
		return ""
	}
	return fmt.Sprintf("at the next boot %s will be %s, not %s: %s is read after %s: remove the line there, or set a File that sorts later", v.Key, value, text.Squeeze(v.Value), by, own)
}

// planFormer takes the value out of the former file, and removes it if nothing else
// is in it.
func (v Value) planFormer(c *tasks.Change, text string) error {
	f := file.Text{Path: v.keep("60")}
	var left strings.Builder
	for line := range strings.Lines(text) {
		if key, _, ok := setting(line); !ok || key != canonical(v.Key) {
			left.WriteString(line)
		}
	}
	if text != "" && strings.TrimSpace(left.String()) == "" {
		c.Differ("former file "+f.Path, text, "absent", sh.Cmd("rm", "-f", f.Path))
		return nil
	}
	more, err := f.Plan(f.Prints(text), func(string) (string, error) { return left.String(), nil })
	for _, s := range more.Steps {
		s.Field += " of " + f.Path
		c.Steps = append(c.Steps, s)
	}
	return err
}
