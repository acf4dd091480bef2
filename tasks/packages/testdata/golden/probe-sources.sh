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
echo apt
set -- 'source=toy' 'source=g++-12'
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
) fi || exit
packages=$(dpkg-query -W -f '${source:Package} ${db:Status-Want} ${db:Status-Status} ${binary:Package}\n') || exit
packages=$(printf '%s\n' "$packages" | awk -v 'sources= toy g++-12 ' 'index(sources, " " $1 " ")')
names=$(printf '%s\n' "$packages" | awk '$2 == "install" && $3 != "config-files" && $3 != "not-installed" { print $4 }')
undone=$(printf '%s\n' "$packages" | awk 'NF && $3 !~ /^(installed|config-files|not-installed)$/ { print $4 "|" $3 }')
[ -z "$undone" ] || printf '%s\n' "$undone" | sort
if [ -n "$names" ]; then
plan=
said=$(TMPDIR=/dev/shm apt-get -s -q -o 'Dir::Cache::pkgcache=' -o 'Dir::Cache::srcpkgcache=' -o 'Dir::Log::Planner=/dev/null' install --only-upgrade --no-remove -- $names 2>&1) && plan=$said || [ -n "$undone" ] || { printf '%s\n' "$said" >&2; exit 1; }
printf '%s\n' "$plan" | awk '
$1 == "Inst" || $1 == "Remv" {
	was = now = ""
	at = 3
	if ($at ~ /^\[/) { was = substr($at, 2); sub(/\].*/, "", was); at++ }
	if ($1 == "Inst") now = substr($at, 2)
	if (was != now) print $2 "|" was "|" now
}' | sort -u
fi
if [ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -60)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]; then
	echo 'lists old'
	for list in /var/lib/apt/lists/*_Packages*; do [ ! -e "$list" ] || { echo 'lists exist'; break; }; done
fi
;;
pacman)
echo pacman
newer=$({ pacman --query --upgrades || [ "$?" = 1 ]; }) || exit
printf '%s\n' "$newer" | awk 'NF == 4 { print $1 "|" $2 "|" $4 }' | sort
if [ ! -d /var/lib/pacman/sync ] ||
	[ -z "$(find /var/lib/pacman/sync -maxdepth 0 -mmin -60)" ] ||
	[ -n "$(find /etc/pacman.conf /etc/pacman.d -name gnupg -prune -o -type f -newer /var/lib/pacman/sync -print)" ]; then echo 'lists old'; fi
;;
zypper)
echo zypper
plan=$({ { unshare -m -n sh -c 'mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"' sh update --auto-agree-with-licenses --no-recommends --dry-run
}; rc=$?; case $rc in 0|102|103|106) ;; *) (exit $rc) ;; esac
}) || { printf '%s\n' "$plan" >&2; exit 1; }
printf '%s\n' "$plan" | awk 'BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
/^to-/ { removes = /^to-remove/ }
/^solvable type="package"/ {
	was = / edition-old="/ ? attribute("edition-old") : ""
	now = attribute("edition")
	if (removes) { was = now; now = "" }
	if (was != now) print attribute("name") "|" was "|" now
}' | sort -u
if [ -n "$(cat /etc/zypp/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -60)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}; then echo 'lists old'; fi
;;
dnf)
echo dnf
names=$(rpm -qa --qf '%{SOURCERPM} %{NAME}.%{ARCH}\n') || exit
names=$(printf '%s\n' "$names" | awk -v 'sources= toy g++-12 ' '{ sub(/-[^-]*-[^-]*$/, "", $1) } index(sources, " " $1 " ") { print $2 }')
said=
if [ -n "$names" ]; then
said=$(unshare -m sh -c 'mount -n -t tmpfs tmpfs /var/log && cd /var/log || exit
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
printf '\''%s\n'\'' "$said"' sh --assumeno upgrade --setopt=best=True $names) || exit
{ rpm -qa --qf 'has %{NAME} %{EVR} %{ARCH}\n' && printf '%s\n' "$said" | awk 'function row() {
	if (split(line, f) > 2 && verb != "") {
		sub(/^0:/, "", f[3])
		print verb, f[1], f[3], f[2]
		package = f[1]
	}
	line = ""
}
/^[^ ]/ { row() }
/^Transaction Summary/ { verb = "" }
/^[^ ].*:$/ { verb = /^Installing/ ? "installs" : /^Upgrading/ ? "upgrades" : /^Downgrading/ ? "downgrades" : /^Removing/ ? "removes" : ""; next }
$1 == "replacing" {
	row()
	if ($3 ~ /^[0-9]/ && NF == 3) { sub(/[.][^.]*$/, "", $2); print "removes", $2, $3 }
	if (NF > 4 && $2 != package) { sub(/^0:/, "", $4); print "removes", $2, $4, $3 }
	next
}
/^ [^ ]/ { row() }
/^ / { line = line " " $0 }'; } | awk '
$1 == "has" { one[$2 "." $4] = any[$2] = $3; next }
{ was = one[$2 "." $4]; now = $3 }
$1 == "upgrades" && was == "" { was = any[$2] }
$1 == "removes" { was = $3; now = "" }
was != now { print $2 "|" was "|" now }' | sort -u
fi
if case $said in *'lists old'*) ;; *) {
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
} ;; esac; then echo 'lists old'; fi
;;
*)
	if [ -z "$manager" ] && { [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }; then echo 'this host uses rpm packages: install dnf first' >&2; exit 1; fi
	echo none ;;
esac
