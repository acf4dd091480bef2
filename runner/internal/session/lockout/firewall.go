package lockout

// firewall restores the live rules together with what ufw and firewalld know of them. These would otherwise
// show other rules than the kernel has, and load the wrong ones at the next boot. The files that it replaces
// stay in the directory "replaced".
//
// A running firewalld loses track of a table that another program has replaced. So it is reloaded, and then
// gets back the settings of its zones that were not permanent.
const firewall = `rule_files() {
	for file in /etc/default/ufw /etc/ufw/ufw.conf /etc/ufw/user.rules /etc/ufw/user6.rules /etc/firewalld/firewalld.conf \
		/etc/firewalld/direct.xml /etc/firewalld/zones/*.xml /etc/firewalld/policies/*.xml; do
		[ ! -f "$file" ] || printf '%s\n' "$file"
	done
}
copy_below() { mkdir -p "$2${1%/*}" && cp -p "$1" "$2$1"; }
runs_firewalld() { [ -d /run/systemd/system ] && systemctl -q is-active firewalld; }

# zone_settings prints ZONE KIND=VALUE for each setting that firewall-cmd can add and remove.
zone_settings() {
	firewall-cmd --list-all-zones | while read -r key values; do
		case $key in
		interfaces: | sources: | services: | ports: | protocols: | source-ports: | icmp-blocks:)
			for value in $values; do printf '%s\n' "$zone ${key%s:}=$value"; done ;;
		masquerade: | forward:) [ "$values" != yes ] || echo "$zone ${key%:}" ;;
		rule) printf '%s\n' "$zone rich-rule=rule $values" ;;
		port=*) printf '%s\n' "$zone forward-port=$key" ;;
		'' | *: | rich) ;;
		*) zone=$key ;;
		esac
	done
}
save_firewall() {
	save_rules "$dir/access/rules" && rule_files >"$dir/access/files" || return
	while read -r file; do copy_below "$file" "$dir/access" || return; done <"$dir/access/files"
	! runs_firewalld || zone_settings >"$dir/access/zones"
}

# restore_rule_files leaves the files of a firewall that the run has installed, but turns that one off.
restore_rule_files() {
	if [ ! -d "$dir/access/etc/ufw" ] && grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then
		sed -i 's/^ENABLED=yes/ENABLED=no/' /etc/ufw/ufw.conf && echo 'restored the state of ufw: disabled' || return
	fi
	rule_files | sort -u - "$dir/access/files" | while read -r file; do
		! same "$file" "$dir/access$file" && [ -d "${file%/*}" ] || continue
		case $file in /etc/firewalld/*) [ -d "$dir/access/etc/firewalld" ] ;; *) [ -e "$dir/access$file" ] ;; esac || continue
		[ ! -e "$file" ] || copy_below "$file" "$dir/replaced" || exit
		if [ -e "$dir/access$file" ]; then cp -p "$dir/access$file" "$file"; else rm "$file"; fi || exit
		printf 'restored %s\n' "$file"
	done
}

# apply_settings adds or removes the settings of one file that another lacks.
apply_settings() {
	grep -vxFf "$3" "$2" | while read -r zone setting; do
		firewall-cmd -q --zone="$zone" "--$1-$setting" || exit
	done
}
restore_firewalld() {
	firewall-cmd -q --panic-off 2>/dev/null
	firewall-cmd -q --reload && zone_settings >"$dir/zones" && [ -s "$dir/zones" ] && [ -s "$dir/access/zones" ] || return
	apply_settings remove "$dir/zones" "$dir/access/zones" && apply_settings add "$dir/access/zones" "$dir/zones" || return
	echo 'restored the live rules of firewalld'
}
restore_firewall() (
	was=$dir/access/rules is=$dir/live status=0 left=
	save_rules "$is" || exit
	[ -n "$(differing)" ] || exit 0
	restore_rule_files || status=1
	if runs_firewalld && [ ! -e "$dir/access/zones" ]; then
		systemctl -q disable --now firewalld && echo 'restored the state of firewalld: stopped' || status=1
	elif runs_firewalld; then
		restore_firewalld && left='nft.*.firewalld' || status=1
	fi
	restore_rules "$left" || status=1
	exit $status
)
`
