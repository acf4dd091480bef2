set -- openssl
found=
if [ -s /var/lib/dpkg/status ]; then found="$found apt"; fi
if [ -s /lib/apk/db/installed ]; then found="$found apk"; fi
if { for file in /var/lib/pacman/local/*/desc; do break; done; [ -e "$file" ]; }; then found="$found pacman"; fi
if [ -d /etc/products.d ] && [ -x /usr/bin/zypper ]; then found="$found zypper"; fi
if { [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; } && command -v dnf >/dev/null; then found="$found dnf"; fi
own= manager=
if [ -r /etc/os-release ]; then
	while IFS='=' read -r key value; do
		case $key in ID|ID_LIKE) ;; *) continue ;; esac
		value=${value#[\"\']}
		for id in ${value%[\"\']}; do
			[ -n "$own" ] || case $id in
			debian|ubuntu) own=apt ;;
			alpine) own=apk ;;
			arch) own=pacman ;;
			suse|opensuse*|sles) own='zypper dnf' ;;
			fedora|rhel|centos) own=dnf ;;
			esac
		done
	done </etc/os-release
fi
for name in ${own:-$found}; do
	case "$found " in *" $name "*) manager=$name; break ;; esac
done
case $manager in
apt)
echo apt &&
{ { dpkg-query -W -f '${Package}|${Architecture}|${db:Status-Status}|${Version}|${db:Status-Want}\n' -- "$@"
}; rc=$?; case $rc in 0|1) ;; *) (exit $rc) ;; esac
} &&
if [ -e /var/lib/apt/extended_states ]; then
	awk 'BEGIN { for (i = 2; i < ARGC; i++) { name = ARGV[i]; sub(/:.*/, "", name); asked[name] = 1; ARGV[i] = "" } }
/^Package:/ { name = $2 }
/^Architecture:/ { arch = $2 }
/^Auto-Installed: 1/ && name in asked { print "automatic|" name "|" arch }' /var/lib/apt/extended_states "$@"
fi &&
if [ -d "$hrun_state"/dpkg-unfinished-1 ]; then (
find_half_done() {
	half_done=$(dpkg-query -W -f '${binary:Package} ${db:Status-Status}\n') &&
	half_done=$(printf '%s\n' "$half_done" | awk 'NF && $2 !~ /^(installed|config-files|not-installed)$/')
}
left_by() {
	[ -n "$half_done" ] && [ -s "$1" ] || return 0
	printf '%s\n' "$half_done" | awk 'NR == FNR { before[$1]; next } !($1 in before)' "$1" -
}
unset half_done
for subject; do
	[ -e "$hrun_state"/dpkg-unfinished-1/"$subject" ] || continue
	[ -n "${half_done+known}" ] || find_half_done || exit
	echo unfinished
	left_by "$hrun_state"/dpkg-unfinished-1/"$subject" | sed 's/^/unfinished /'
done
) fi &&
set -- openssl &&
policy=$(TMPDIR=/dev/shm apt-cache -o 'Dir::Cache::pkgcache=' -o 'Dir::Cache::srcpkgcache=' -o 'Dir::Log::Planner=/dev/null' policy -- "$@") &&
printf '%s\n' "$policy" | awk '/^[^ ]/ { name = substr($1, 1, length($1) - 1) } $1 == "Candidate:" && $2 != "(none)" { print name "|" $2 }' &&
if [ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -60)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]; then
	echo 'lists old'
	for list in /var/lib/apt/lists/*_Packages*; do [ ! -e "$list" ] || { echo 'lists exist'; break; }; done
fi
;;
apk)
echo apk &&
awk 'BEGIN { for (i = 3; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
FILENAME == "/etc/apk/world" { for (i = 1; i <= NF; i++) { sub(/[=<>~@].*/, "", $i); world[$i] = 1 }; next }
function show() {
	if (name in asked) print name "|" arch "|installed|" version "|"
	if (name in asked && !(name in world)) print "automatic|" name "|" arch
	name = ""
}
/^P:/ { name = substr($0, 3) }
/^V:/ { version = substr($0, 3) }
/^A:/ { arch = substr($0, 3) }
/^$/ { show() }
END { show() }' /etc/apk/world /lib/apk/db/installed "$@" &&
set -- openssl &&
newer=$(apk version -l '<' "$@") &&
printf '%s\n' "$newer" | awk '$2 == "<" { name = $1; sub(/-[^-]*-r[0-9]+$/, "", name); print name "|" $3 }' &&
if grep -qs '^[^#]*://' /etc/apk/repositories /etc/apk/repositories.d/*.list && [ -z "$(find -L /etc/apk /var/cache/apk -name 'APKINDEX.*' -mmin -60)" ]; then echo 'lists old'; fi
;;
pacman)
echo pacman &&
all=$(pacman -Q) &&
printf '%s\n' "$all" | awk 'BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
$1 in asked { print $1 "||installed|" $2 "|" }' "$@" &&
set -- openssl &&
newer=$({ pacman --query --upgrades || [ "$?" = 1 ]; }) &&
printf '%s\n' "$newer" | awk 'BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
NF == 4 && $1 in asked { print $1 "|" $4 }' "$@" &&
if [ ! -d /var/lib/pacman/sync ] ||
	[ -z "$(find /var/lib/pacman/sync -maxdepth 0 -mmin -60)" ] ||
	[ -n "$(find /etc/pacman.conf /etc/pacman.d -name gnupg -prune -o -type f -newer /var/lib/pacman/sync -print)" ]; then echo 'lists old'; fi
;;
zypper)
echo zypper &&
found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi &&
set -- openssl &&
updates=$({ { unshare -m -n sh -c 'mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"' sh list-updates
}; rc=$?; case $rc in 0|102|103|106) ;; *) (exit $rc) ;; esac
}) &&
printf '%s\n' "$updates" | awk 'BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
/^update / && attribute("name") in asked { print attribute("name") "|" attribute("edition") }' "$@" &&
if [ -n "$(cat /etc/zypp/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -60)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}; then echo 'lists old'; fi
;;
dnf)
echo dnf &&
found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi &&
set -- openssl &&
newest=$(unshare -m sh -c 'mount -n -t tmpfs tmpfs /var/log && cd /var/log || exit
for dir in cache/dnf cache/libdnf5 lib/dnf; do
	[ ! -d "/var/$dir" ] || {
		mkdir -p "$dir/upper" "$dir/work" &&
		mount -n -t overlay -o "lowerdir=/var/$dir,upperdir=$dir/upper,workdir=$dir/work" overlay "/var/$dir"
	} || exit
done
ask() {
	said=$(dnf -C "$@" 2>errors) || case $said in *'\''Transaction Summary'\''*) ;; *) return 1 ;; esac
}
ask "$@" || { echo '\''lists old'\'' && ask '\''--setopt=*.skip_if_unavailable=True'\'' "$@"; } || { cat errors >&2; exit 1; }
printf '\''%s\n'\'' "$said"' sh -q repoquery --upgrades --latest-limit=1 --qf '%{name}|%{evr}\n%{name}:%{arch}|%{evr}\n%{name}.%{arch}|%{evr}\n' $(printf '%s\n' "$@" | tr : .)) &&
{ printf '%s\n' "$newest"; if {
	cached() { find /var/cache/dnf /var/cache/libdnf5 -name '*-primary.xml*' "$@" 2>/dev/null; }
	all=$(cached) new=$(cached -mmin -60) old=
	ids=$(cat /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo /etc/distro.repos.d/*.repo /usr/share/dnf5/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')
	[ -z "$ids" ] || { [ -n "$new" ] && [ -z "$(find /etc/yum.repos.d -name '*.repo' -newer "$(ls -t $new | head -n 1)")" ]; } || old=yes
	for id in $ids; do
		case $all in *"/$id"-????????????????/*) ;; *) continue ;; esac
		case $new in *"/$id"-????????????????/*) ;; *) old=yes ;; esac
	done
	[ -n "$old" ]
}; then echo 'lists old'; fi; } | sed '/^$/d' | sort -u
;;
*)
	if [ -z "$manager" ] && { [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }; then echo 'this host uses rpm packages: install dnf first' >&2; exit 1; fi
	echo none ;;
esac
