if [ ! -e /sys/fs/selinux/enforce ] || grep -q ' /sys/fs/selinux selinuxfs ro' /proc/mounts; then echo disabled; exit 0; fi
type=$(sed -n 's/^[[:space:]]*SELINUXTYPE=\([^[:space:]]*\).*/\1/p' /etc/selinux/config) || exit
echo enabled
name=httpd_can_network_connect
renamed=/etc/selinux/$type/booleans.subs_dist
if [ -e "$renamed" ]; then
	name=$(awk -v "name=$name" '$1 == name && NF > 1 { name = $2; exit } END { print name }' "$renamed") || exit
fi
b=/sys/fs/selinux/booleans/$name
[ -e "$b" ] || { echo unknown; exit 0; }
now=$(cat "$b") || exit
echo "now ${now%% *}"
root=
if [ -e /etc/selinux/semanage.conf ]; then root=$(sed -n 's/^[[:space:]]*store-root[[:space:]]*=[[:space:]]*\([^[:space:]#]*\).*/\1/p' /etc/selinux/semanage.conf) || exit; fi
cd "${root:-/var/lib/selinux}/$type/active" || exit
if [ -e booleans.local ]; then sed -n "s/^$name=/boot /p" booleans.local || exit; fi
command -v setsebool >/dev/null || { echo missing setsebool; exit 0; }
