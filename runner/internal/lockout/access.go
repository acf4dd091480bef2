package lockout

// Restoring files does not always let hrun back in. An older file of firewall rules may only add to the live
// ones, and a command that loaded the rules or restarted sshd is not repeated. So a watcher of root also
// restores the live packet filter, and restarts sshd.

// access defines these functions, of which the last two do nothing unless the first was called:
//
//	save_access     before the run's first change
//	note_sshd       before the files are restored
//	restore_access  after that
const access = firewall + sshd + `save_access() {
	[ ! -d "$dir/access" ] || return 0
	save_firewall "$dir/access" && active_sshd >"$dir/access/sshd" || { rm -rf "$dir/access"; return 1; }
}
restore_access() {
	[ -d "$dir/access" ] || return 0
	failed=0
	restore_sshd || failed=1
	restore_firewall || failed=1
	return $failed
}
`

// firewall saves and restores the tables that filter packets, and leaves those that are unchanged alone.
// nft cannot load all that it prints of the tables of iptables, so the table "filter" of those is left to
// iptables-restore, and the others as they are. Each table is replaced atomically.
const firewall = `save_firewall() {
	rm -rf "$1" && mkdir "$1" || return
	managed=
	for tool in iptables ip6tables; do
		rules=
		if command -v $tool-save >/dev/null; then
			managed=yes
			rules=$($tool-save 2>/dev/null) || continue
			rules=$(printf '%s\n' "$rules" | sed -n '/^\*filter/,/^COMMIT/{/^#/d;s/ \[[0-9]*:[0-9]*\]$/ [0:0]/;p;}')
		fi
		if [ -n "$rules" ]; then
			printf '%s\n' "$rules"
		else
			printf '%s\n' '*filter' ':INPUT ACCEPT [0:0]' ':FORWARD ACCEPT [0:0]' ':OUTPUT ACCEPT [0:0]' COMMIT
		fi >"$1/$tool" || return
	done
	nft list tables 2>/dev/null | while read -r word family name; do
		rules=$(nft -s list table "$family" "$name" 2>/dev/null) || continue
		case $rules in *'type filter hook '*) ;; *) continue ;; esac
		case $managed,$family,$rules in yes,ip*,*'chain INPUT {'* | yes,ip*,*'chain OUTPUT {'* | yes,ip*,*'chain FORWARD {'* | yes,ip*,*'chain '*'ROUTING {'*) continue ;; esac
		printf '%s\n' "$rules" >"$1/nft.$family.$(printf %s "$name" | tr / :)" || exit
	done
}
same() { [ -e "$1" ] && [ -e "$2" ] && [ "$(cat "$1")" = "$(cat "$2")" ]; }
restore_firewall() (
	was=$dir/access is=$dir/live failed=0
	save_firewall "$is" || exit
	for tool in iptables ip6tables; do
		[ -e "$was/$tool" ] && [ -e "$is/$tool" ] && ! same "$was/$tool" "$is/$tool" || continue
		$tool-restore <"$was/$tool" && echo "restored the live rules of $tool" || failed=1
	done
	for file in "$was"/nft.* "$is"/nft.*; do
		name=${file##*/}
		[ -e "$file" ] && ! same "$was/$name" "$is/$name" || continue
		[ "$file" = "$was/$name" ] || [ ! -e "$was/$name" ] || continue
		read -r word family table rest <"$file"
		{
			printf '%s table %s %s\n' add "$family" "$table" delete "$family" "$table"
			[ ! -e "$was/$name" ] || cat "$was/$name"
		} >"$is/load" && nft -f "$is/load" && echo "restored the live rules of nftables: table $family $table" || failed=1
	done
	exit $failed
)
`

// sshd restarts the daemon if the undo has altered its configuration, and starts the units that were active
// before the run. A daemon that has failed to start may have reached its unit's start limit.
const sshd = `active_sshd() {
	[ -d /run/systemd/system ] || return 0
	for name in ssh.socket sshd.socket ssh.service sshd.service; do
		! systemctl -q is-active $name || echo $name
	done
}
sshd_config() { cat /etc/ssh/sshd_config /etc/ssh/sshd_config.d/* 2>/dev/null | sha256sum; }
note_sshd() { [ ! -d "$dir/access" ] || [ -e "$dir/access/config" ] || sshd_config >"$dir/access/config"; }
restore_sshd() {
	altered=
	[ "$(cat "$dir/access/config")" = "$(sshd_config)" ] || altered=yes
	if [ ! -d /run/systemd/system ]; then
		[ -n "$altered" ] && read -r daemon 2>/dev/null </var/run/sshd.pid && grep -qs '^sshd' "/proc/$daemon/comm" || return 0
		kill -HUP "$daemon" && echo 'reloaded sshd'
		return
	fi
	[ -n "$altered" ] || [ "$(cat "$dir/access/sshd")" != "$(active_sshd)" ] || return 0
	set -- $(cat "$dir/access/sshd")
	[ $# -gt 0 ] || return 0
	systemctl daemon-reload
	systemctl reset-failed "$@" 2>/dev/null
	systemctl restart "$@" && echo 'restarted sshd'
}
`
