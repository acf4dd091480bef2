package mount

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// With rbind, mount(8) sets a flag only on the mount at the path, unless it is written FLAG=recursive. The task
// does not go further: programs may rely on a writable submount, and the next boot would bring that back.

// recursive is the suffix of a flag that also applies to submounts.
const recursive = "=recursive"

// restricts reports whether a flag forbids something.
func restricts(flag string) bool {
	return has([]string{"ro", "nosuid", "nodev", "noexec", "nosymfollow"}, flag)
}

// restrictions returns the enabled flags that forbid something.
func (c choice) restrictions() []string {
	return slices.DeleteFunc(c.flags(), func(flag string) bool { return !restricts(flag) })
}

// recursiveFlags returns the restrictions of a bind mount that are written FLAG=recursive.
func (m Mount) recursiveFlags() []string {
	if !m.bind() || !m.wanted() {
		return nil
	}
	return slices.DeleteFunc(choose(m.Options).restrictions(), func(flag string) bool { return !has(m.Options, flag+recursive) })
}

// probeRecursion prints whether mount(8) silently ignores FLAG=recursive, or takes it for FLAG. To reach
// the submounts, it needs mount_setattr(2), which its build or the kernel may lack.
func (m Mount) probeRecursion() sh.Script {
	if len(m.recursiveFlags()) == 0 {
		return ""
	}
	return `case $(mount -V 2>/dev/null) in
*fd-based-mount*) case $(uname -r) in [0-4].* | 5.[0-9].* | 5.1[01].*) echo top-only ;; esac ;;
*'util-linux 2.39'* | *'util-linux 2.'[4-9][0-9]* | *'util-linux '[3-9].*) echo top-only ;;
*) echo no-recursion ;;
esac
`
}

// probeSubmounts prints the first visible submount that lacks each restriction. Until the
// source is bound, it looks at that, since the submounts will have the same flags.
func (m Mount) probeSubmounts() sh.Script {
	wanted := choose(m.Options).restrictions()
	if !has(m.Options, "rbind") || !m.wanted() || len(wanted) == 0 {
		return ""
	}
	return `if [ -n "$s" ]; then
	d=$s
	if [ -n "$m" ] && [ "$(stat -L -c %d:%i "$s")" = "$(stat -L -c %d:%i "$p")" ]; then d=$p; fi
	d="${d%/}/" awk -v wanted=` + sh.Word(strings.Join(wanted, ",")) + ` '
{ at = $5; gsub(/\\040/, " ", at); sub(/\/?$/, "/", at); id[NR] = $1; parent[$1] = $2; point[$1] = at; flags[$1] = "," $6 ","; covered[$2, at] = 1 }
function inside(mount, steps) { while (mount != top && mount in parent && steps++ < NR) mount = parent[mount]; return mount == top }
END {
	dir = ENVIRON["d"]
	for (i = 1; i <= NR; i++) if (index(dir, point[id[i]]) == 1 && !((id[i], point[id[i]]) in covered) && length(point[id[i]]) >= longest) {
		top = id[i]; longest = length(point[top])
	}
	for (n = split(wanted, flag, ","); n > 0; n--) for (i = 1; i <= NR; i++) {
		at = point[id[i]]
		if (at == dir || index(at, dir) != 1 || (id[i], at) in covered || index(flags[id[i]], "," flag[n] ",") || !inside(id[i])) continue
		print "lacks", flag[n], substr(at, length(dir) + 1)
		break
	}
}' ` + sh.Word(m.root+"/proc/self/mountinfo") + ` || exit
fi
`
}

// checkRecursion returns an error if the host would ignore a flag altogether, now or at boot.
func (m Mount) checkRecursion(s state) error {
	for _, flag := range m.recursiveFlags() {
		if s.noRecursion && !has(m.Options, flag) {
			return fmt.Errorf("the host's mount ignores %[1]s=recursive, so not even %[2]s would be %[1]s: add %[1]s to Options, or install util-linux 2.39 or later", flag, m.Path)
		}
	}
	return nil
}

// reaches reports whether mount(8) sets a flag on the submounts.
func (m Mount) reaches(s state, flag string) bool {
	return !s.noRecursion && !s.topOnly && has(m.recursiveFlags(), flag)
}

// differBelow is like [choice.differ] for the submounts.
func (m Mount) differBelow(s state) (was, want []string) {
	for _, flag := range m.recursiveFlags() {
		if s.lacks[flag] != "" && m.reaches(s, flag) {
			was = append(was, "no "+flag+" on "+s.lacks[flag])
			want = append(want, flag+recursive)
		}
	}
	return was, want
}

// warnOfSubmounts names a submount for each restriction that does not reach it.
func (m Mount) warnOfSubmounts(s state) string {
	var warnings []string
	for _, flag := range choose(m.Options).restrictions() {
		if s.lacks[flag] == "" || m.reaches(s, flag) {
			continue
		}
		const needs = "needs Linux 5.12 and a mount whose -V lists fd-based-mount"
		advice := "add " + flag + recursive + ", which " + needs + ", or use bind"
		if has(m.Options, flag+recursive) {
			advice = flag + recursive + " " + needs + ", so upgrade the host or use bind"
		}
		warnings = append(warnings, warning.SubmountFlags.Labelf("%s is not %s, because rbind sets that flag only on %s; %s, with a task for each mount",
			s.lacks[flag], flag, m.Path, advice))
	}
	return warning.Join(warnings...)
}
