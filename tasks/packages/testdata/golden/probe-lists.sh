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
if [ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -60)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]; then echo old; else echo new; fi
;;
dnf)
if {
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
}; then echo 'old dnf'; else echo new; fi
;;
*)
	if [ -z "$manager" ] && { [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }; then echo 'this host uses rpm packages: install dnf first' >&2; exit 1; fi
	echo none ;;
esac
