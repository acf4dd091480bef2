package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pythonScript describes the interpreter that Ansible would choose. Its discovery prefers the latest release.
// The program skips Python's cleanup, which takes a fifth of its time.
const pythonScript sh.Script = `section python
case $python in /*' '* | auto*) python= ;; esac
set -- "$python"
for p in 14 13 12 11 10 9; do set -- "$@" "/usr/local/bin/python3.$p" "/usr/bin/python3.$p"; done
for p in "$@" /usr/bin/python3 python3 /usr/libexec/platform-python python; do
	case $p in /*) [ -x "$p" ] ;; ?*) has "$p" ;; *) false ;; esac || continue
	limited "$p" -ES -c 'import sys
try:
    import _ssl
except ImportError:
    _ssl = None
kind = sys.implementation.name if hasattr(sys, "implementation") else sys.subversion[0]
print(" ".join(map(str, list(sys.version_info) + [kind, bool(_ssl), sys.executable])))
sys.stdout.flush()
import posix
posix._exit(0)'
	break
done
`

const selinuxLibrary = "/lib*/libselinux.so.1 /usr/lib*/libselinux.so.1 /lib/*-linux-*/libselinux.so.1 /usr/lib/*-linux-*/libselinux.so.1"

// systemSubsets returns the small subsets about the system and the login.
func systemSubsets() []subset {
	return []subset{{
		names: "python", minimal: true, parse: python,
	}, {
		names: "caps system_capabilities system_capabilities_enforced", minimal: true, parse: capabilities,
		script: "if has capsh; then section caps; capsh --print; fi\n",
	}, {
		names: "platform system kernel kernel_version machine architecture machine_id python_version", minimal: true, parse: platform,
		files: "/var/lib/dbus/machine-id /etc/machine-id /proc/sys/kernel/version",
		script: `section uname
set -f; set -- $(uname -snrvm); set +f; echo "$*"
section bits; getconf LONG_BIT
if has getent; then
	set -- $(limited getent ahosts "$2")
	section names; [ $# = 0 ] || limited getent hosts "$1"
else
	section hosts; cat /etc/hosts
fi
`}, {
		names: "user user_id user_uid user_gid user_gecos user_dir user_shell real_user_id effective_user_id effective_group_ids", minimal: true, parse: user,
		script: `section user
uid=$(id -u); echo "$uid $(id -g)"
limited getent passwd "$uid" || grep "^[^:]*:[^:]*:$uid:" /etc/passwd
`}, {
		names: "env", minimal: true, parse: environment,
		script: "section env\n(env=$(command -v env)\n" + login.Directory + login.Environment + login.PythonLocale +
			"\"$env\" -0 || \"$env\")\n",
	}, {
		names: "date_time", minimal: true, parse: dateTime,
		script: "section date; date '+%s %z %Z %N'\nsection zone; [ -n \"${TZ-}\" ] || tail -n 1 /etc/localtime\n",
	}, {
		names: "cmdline", minimal: true, files: "/proc/cmdline", parse: commandLine,
	}, {
		names: "dns", minimal: true, files: "/etc/resolv.conf", parse: resolver,
	}, {
		names: "fips", minimal: true, files: "/proc/sys/crypto/fips_enabled",
		parse: func(r *report, facts object) { facts["fips"] = r.get("/proc/sys/crypto/fips_enabled") == "1" },
	}, {
		names: "apparmor", minimal: true, paths: "/sys/kernel/security/apparmor",
		parse: func(r *report, facts object) {
			facts["apparmor"] = object{"status": either(r.paths["/sys/kernel/security/apparmor"], "enabled", "disabled")}
		},
	}, {
		names: "selinux", minimal: true, parse: selinux,
		files: "/sys/fs/selinux/enforce /sys/fs/selinux/policyvers /etc/selinux/config", paths: selinuxLibrary,
	}, {
		names:   "ssh_pub_keys ssh_host_pub_keys ssh_host_key_dsa_public ssh_host_key_rsa_public ssh_host_key_ecdsa_public ssh_host_key_ed25519_public",
		minimal: true, files: "/etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub /etc/ssh_host_*_key.pub", parse: hostKeys,
	}, {
		names: "chroot is_chroot", parse: chroot,
		script: `section chroot
if [ -n "${debian_chroot-}" ]; then echo yes
elif [ -e /proc/1/root/. ]; then [ / -ef /proc/1/root/. ] || echo yes
else ls -di /; stat -f -c %T /
fi
`,
	}, {
		names: "loadavg", files: "/proc/loadavg", parse: load,
	}, {
		names: "systemd", parse: systemd,
		script: "section systemd; [ -d /run/systemd/system ] && systemctl --version\n",
	}}
}

func either[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}

func python(r *report, facts object) {
	w := strings.SplitN(r.get("python"), " ", 8)
	if len(w) < 8 {
		return
	}
	facts["python"] = object{
		"version":      object{"major": number(w[0]), "minor": number(w[1]), "micro": number(w[2]), "releaselevel": w[3], "serial": number(w[4])},
		"version_info": []any{number(w[0]), number(w[1]), number(w[2]), w[3], number(w[4])},
		"type":         w[5], "has_sslcontext": w[6] == "True", "executable": w[7],
	}
}

// capabilities cuts the output of capsh where Ansible does, which leaves little of it with a current libcap.
func capabilities(r *report, facts object) {
	current, ok := settings(r.get("caps"), ":")["Current"]
	if !ok {
		facts["system_capabilities"], facts["system_capabilities_enforced"] = "N/A", "N/A"
		return
	}
	var all []string
	if parts := strings.Split(current, "="); current != "=ep" && len(parts) > 1 {
		for name := range strings.SplitSeq(parts[1], ",") {
			all = append(all, strings.TrimSpace(name))
		}
	}
	facts["system_capabilities"], facts["system_capabilities_enforced"] = all, either(current == "=ep", "False", "True")
}

// chroot compares the root directory with that of init. Only root can see that; for others, it
// must have the first inode of its file system.
func chroot(r *report, facts object) {
	seen := r.get("chroot")
	first := cmp.Or(map[string]string{"btrfs": "256", "xfs": "128"}[field(seen, 2)], "2")
	facts["is_chroot"] = seen == "yes" || strings.HasSuffix(field(seen, 1), "/") && field(seen, 0) != first
}

var intel32 = lazyregexp.New(`^i[3-6]86$`)

func platform(r *report, facts object) {
	w := strings.Fields(r.get("uname"))
	if len(w) < 4 {
		return
	}
	node, machine := w[1], w[len(w)-1]
	facts["system"], facts["nodename"], facts["kernel"], facts["machine"] = w[0], node, w[2], machine
	facts["kernel_version"] = cmp.Or(r.get("/proc/sys/kernel/version"), strings.Join(w[3:len(w)-1], " "))
	if version := strings.Fields(r.get("python")); len(version) > 3 {
		facts["python_version"] = strings.Join(version[:3], ".")
	}
	facts["hostname"], _, _ = strings.Cut(node, ".")
	name := qualified(r, node)
	facts["fqdn"] = name
	_, facts["domain"], _ = strings.Cut(name, ".")
	bits := cmp.Or(r.get("bits"), either(strings.Contains(machine, "64") || machine == "s390x", "64", "32"))
	facts["userspace_bits"], facts["architecture"] = bits, either(intel32().MatchString(machine), "i386", machine)
	if machine == "x86_64" || intel32().MatchString(machine) {
		facts["userspace_architecture"] = either(bits == "64", "x86_64", "i386")
	}
	if id := cmp.Or(r.get("/var/lib/dbus/machine-id"), r.get("/etc/machine-id")); id != "" {
		facts["machine_id"] = field(id, 0)
	}
}

// qualified returns the first name with a dot that the host's own address has, or else its first.
func qualified(r *report, node string) string {
	line, _, _ := strings.Cut(r.get("names"), "\n")
	for _, entry := range lines(r.get("hosts")) {
		entry, _, _ = strings.Cut(entry, "#")
		if line == "" && slices.Contains(strings.Fields(entry), node) {
			line = entry
		}
	}
	names := strings.Fields(line)
	if len(names) < 2 {
		return node
	}
	return names[1+max(0, slices.IndexFunc(names[1:], func(name string) bool { return strings.Contains(name, ".") }))]
}

func user(r *report, facts object) {
	ids, entry, _ := strings.Cut(r.get("user"), "\n")
	uid, gid := number(field(ids, 0)), number(field(ids, 1))
	facts["real_user_id"], facts["effective_user_id"], facts["real_group_id"], facts["effective_group_id"] = uid, uid, gid, gid
	facts["user_uid"], facts["user_gid"] = uid, gid
	entry, _, _ = strings.Cut(entry, "\n")
	if w := strings.Split(entry, ":"); len(w) == 7 {
		facts["user_id"], facts["user_gid"], facts["user_gecos"], facts["user_dir"], facts["user_shell"] = w[0], number(w[3]), w[4], w[5], w[6]
	}
}

func environment(r *report, facts object) {
	all, text := object{}, r.text["env"]
	for entry := range strings.SplitSeq(text, either(strings.Contains(text, "\x00"), "\x00", "\n")) {
		if name, v, ok := strings.Cut(entry, "="); ok && !strings.HasPrefix(name, "hrun_") {
			all[name] = v
		}
	}
	facts["env"] = all
}

// zoneRule matches the last line of a time zone file, such as CET-1CEST,M3.5.0,M10.5.0/3.
var zoneRule = lazyregexp.New(`^(?:<([^>]+)>|([A-Za-z]+))[-+0-9:]+(?:<([^>]+)>|([A-Za-z]+))?`)

func dateTime(r *report, facts object) {
	date := r.get("date")
	zone, err := time.Parse("-0700", field(date, 1))
	if err != nil {
		return
	}
	_, offset := zone.Zone()
	t := time.Unix(number(date), number(field(date, 3))).In(time.FixedZone(field(date, 2), offset))
	summer := field(date, 2)
	if m := zoneRule().FindStringSubmatch(r.get("zone")); m != nil {
		summer = cmp.Or(m[3], m[4], m[1], m[2])
	}
	all := object{
		"epoch": field(date, 0), "epoch_int": field(date, 0), "tz": field(date, 2), "tz_dst": summer, "tz_offset": field(date, 1),
		"weekday_number": strconv.Itoa(int(t.Weekday())),
		"weeknumber":     fmt.Sprintf("%02d", (t.YearDay()+6-(int(t.Weekday())+6)%7)/7),
		"iso8601":        t.UTC().Format("2006-01-02T15:04:05Z"),
		"iso8601_micro":  t.UTC().Format("2006-01-02T15:04:05.000000Z"),
		"iso8601_basic":  strings.Replace(t.Format("20060102T150405.000000"), ".", "", 1),
	}
	for name, layout := range map[string]string{
		"year": "2006", "month": "01", "day": "02", "hour": "15", "minute": "04", "second": "05", "weekday": "Monday",
		"date": time.DateOnly, "time": time.TimeOnly, "iso8601_basic_short": "20060102T150405",
	} {
		all[name] = t.Format(layout)
	}
	facts["date_time"] = all
}

// kernelWord matches a word as Ansible reads it: quotes stay, and count only at its start.
var kernelWord = lazyregexp.New(`"[^"]*"|'[^']*'|\S+`)

func commandLine(r *report, facts object) {
	words := kernelWord().FindAllString(r.get("/proc/cmdline"), -1)
	if len(words) == 0 {
		return
	}
	last, all := object{}, object{}
	for _, word := range words {
		name, v, assigns := strings.Cut(word, "=")
		last[name] = either[any](assigns, v, true)
		if before, repeated := all[name]; !repeated || !assigns {
			all[name] = last[name]
		} else if list, ok := before.([]any); ok {
			all[name] = append(list, v)
		} else {
			all[name] = []any{before, v}
		}
	}
	facts["cmdline"], facts["proc_cmdline"] = last, all
}

func resolver(r *report, facts object) {
	dns := object{}
	for _, line := range lines(r.get("/etc/resolv.conf")) {
		w := strings.Fields(line)
		switch field(line, 0) {
		case "nameserver":
			servers, _ := dns["nameservers"].([]string)
			dns["nameservers"] = append(servers, w[1:]...)
		case "domain":
			if len(w) > 1 {
				dns["domain"] = w[1]
			}
		case "search", "sortlist":
			dns[w[0]] = w[1:]
		case "options":
			options := object{}
			for _, option := range w[1:] {
				name, v, _ := strings.Cut(option, ":")
				options[name] = either[any](v != "", v, true)
			}
			dns["options"] = options
		}
	}
	facts["dns"] = dns
}

func selinux(r *report, facts object) {
	enforce := r.get("/sys/fs/selinux/enforce")
	present := enforce != ""
	for path := range r.paths {
		present = present || strings.HasSuffix(path, "/libselinux.so.1")
	}
	facts["selinux_python_present"] = present
	if !present {
		facts["selinux"] = object{"status": "Missing selinux Python library"}
		return
	}
	if enforce == "" || !r.paths["/etc/selinux/config"] {
		facts["selinux"] = object{"status": "disabled"}
		return
	}
	config := settings(r.get("/etc/selinux/config"), "=")
	facts["selinux"] = object{
		"status": "enabled", "mode": either(enforce == "1", "enforcing", "permissive"), "policyvers": number(r.get("/sys/fs/selinux/policyvers")),
		"config_mode": cmp.Or(strings.ToLower(config["SELINUX"]), "unknown"), "type": cmp.Or(config["SELINUXTYPE"], "unknown"),
	}
}

func hostKeys(r *report, facts object) {
	for _, kind := range []string{"dsa", "rsa", "ecdsa", "ed25519"} {
		file := "/ssh_host_" + kind + "_key.pub"
		if key := cmp.Or(r.get("/etc/ssh"+file), r.get("/etc/openssh"+file), r.get("/etc"+file)); key != "" {
			facts["ssh_host_key_"+kind+"_public"], facts["ssh_host_key_"+kind+"_public_keytype"] = field(key, 1), field(key, 0)
		}
	}
}

func load(r *report, facts object) {
	all := object{}
	for i, name := range []string{"1m", "5m", "15m"} {
		var err error
		all[name], err = strconv.ParseFloat(field(r.get("/proc/loadavg"), i), 64)
		if err != nil {
			return
		}
	}
	facts["loadavg"] = all
}

func systemd(r *report, facts object) {
	if all := lines(r.get("systemd")); len(all) >= 2 {
		facts["systemd"] = object{"version": number(field(all[0], 1)), "features": all[1]}
	}
}
