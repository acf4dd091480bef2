set -- haproxy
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
) fi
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
END { show() }' /etc/apk/world /lib/apk/db/installed "$@"
;;
pacman)
echo pacman &&
all=$(pacman -Q) &&
printf '%s\n' "$all" | awk 'BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
$1 in asked { print $1 "||installed|" $2 "|" }' "$@"
;;
zypper)
echo zypper &&
found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi
;;
dnf)
echo dnf &&
found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi
;;
*)
	if [ -z "$manager" ] && { [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }; then echo 'this host uses rpm packages: install dnf first' >&2; exit 1; fi
	echo none ;;
esac
