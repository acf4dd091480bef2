package pkglists

import "github.com/hrun-dev/hrun/tasks/sh"

// WithNew returns a script that runs a probe while apt reads an updated copy of its lists. Exports are
// those of the probe, and may name a proxy. It fails on other systems, if APT_CONFIG is taken, and
// whenever [UpdateCopy] does.
func WithNew(exports, probe sh.Script) sh.Script {
	return exports + `[ -z "${APT_CONFIG-}" ] && [ -s /var/lib/dpkg/status ] && hrun_lists=$(mktemp -d /var/tmp/hrun-lists.XXXXXX || mktemp -d) || exit
trap 'rm -rf "$hrun_lists"' EXIT
trap 'exit 1' HUP INT TERM
printf 'Dir::State::lists "%s/apt";\nDir::Cache::pkgcache "";\nDir::Cache::srcpkgcache "";\n' "$hrun_lists" >"$hrun_lists/use" || exit
case $(APT_CONFIG="$hrun_lists/use" apt-config dump Dir::State::lists) in *"$hrun_lists"*) ;; *) exit 1 ;; esac
` + UpdateCopy(`"$hrun_lists"`) + ` || exit
export APT_CONFIG="$hrun_lists/use"
` + sh.Subshell(probe)
}

// UpdateCopy returns a command that copies apt's package lists to dir/apt, and updates them there.
// Dir is a shell word that names an existing directory.
//
// It downloads only the indexes of binary packages, and only if they have changed. It runs none
// of the update's hooks, since they write outside the copy. So it fails if a hook could alter what
// the real update finds, as it does if a source does not answer.
func UpdateCopy(dir sh.Script) sh.Script {
	return sh.Subshell("copy=" + dir + "\n" + refuseHooks + `
real=
eval "$(apt-config shell real Dir::State::lists/d)"
[ -n "$real" ] && chmod 755 "$copy" && mkdir -p "$copy/apt/partial" || exit
set +f
for list in "$real"*Release* "$real"*_Packages*; do
	[ ! -f "$list" ] || cp -p "$list" "$copy/apt" || exit
done
{
	printf '#clear APT::Update;\nAPT::Update::Error-Mode "any";\n#clear Acquire::IndexTargets;\n' &&
	apt-config dump --no-empty Acquire::IndexTargets::deb::Packages
} >"$copy/update" || exit
said=$(LC_ALL=C apt-get -q -c "$copy/update" -o "Dir::State::lists=$copy/apt" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= update 2>&1) &&
	case $said in *'W: Failed to fetch'*) false ;; esac || { printf '%s\n' "$said" >&2; exit 1; }`)
}

// refuseHooks exits unless all hooks of an update are known to leave the sources, the lists and the
// pins alone. The known ones are those of Docker's images, PackageKit, AppStream, command-not-found,
// update-notifier, apt-show-versions and Ubuntu Pro.
const refuseHooks sh.Script = `hooks=$(apt-config dump --no-empty --format '%f %v%n' APT::Update Binary::apt-get::APT::Update) || exit
printf '%s\n' "$hooks" | while read -r option hook; do
	case $option in *-[Ii][Nn][Vv][Oo][Kk][Ee]*) ;; *) continue ;; esac
	case $hook in
	'rm -f /var/cache/apt/archives/*.deb /var/cache/apt/archives/partial/*.deb /var/cache/apt/*.bin || true') ;;
	'/usr/bin/test -e /usr/share/dbus-1/system-services/org.freedesktop.PackageKit.service && '*) ;;
	'if /usr/bin/test -w /var/cache/'*' -a -e /usr/bin/appstreamcli; then appstreamcli refresh'*'; fi') ;;
	'if /usr/bin/test -w /var/lib/command-not-found/ -a -e /usr/lib/cnf-update-db; then /usr/lib/cnf-update-db > /dev/null; fi') ;;
	'touch /var/lib/apt/periodic/update-success-stamp 2>/dev/null || true') ;;
	'/usr/lib/update-notifier/update-motd-updates-available 2>/dev/null || true') ;;
	'test -x /usr/bin/apt-show-versions || exit 0 ; apt-show-versions -i') ;;
	'[ ! -e /run/systemd/system ] || '*'systemctl start --no-block apt-news.service esm-cache.service'*'|| true') ;;
	*) printf 'apt-get update would also run: %s\n' "$hook" >&2; exit 1 ;;
	esac
done || exit`
