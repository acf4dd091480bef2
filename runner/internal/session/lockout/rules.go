package lockout

// liveRules saves all tables of the packet filter, and restores those that differ, each atomically. A directory
// of rules has the files TOOL.TABLE for iptables and its relatives, and nft.FAMILY.TABLE.
//
// Both programs may show one table, and neither can load all that the other has written. So iptables restores
// what it has printed, and nft then gets each table that still differs. iptables adds empty chains and changes
// their order, which is no difference.
//
// Rules travel through pipes, since SELinux keeps these programs from opening files in the state directory.
const liveRules = `xtables() {
	for tool in iptables ip6tables; do
		variants=
		for variant in $tool-nft $tool-legacy; do
			! command -v $variant-save >/dev/null || variants="$variants $variant"
		done
		echo ${variants:-$tool}
	done
}
save_rules() {
	rm -rf "$1" && mkdir "$1" || return
	for tool in $(xtables); do
		rules=$($tool-save 2>/dev/null)
		for table in $(printf '%s\n' "$rules" | sed -n 's/^\*//p'); do
			printf '%s\n' "$rules" | sed -n '/^\*'$table'$/,/^COMMIT/{/^#/d;s/ \[[0-9]*:[0-9]*\]$/ [0:0]/;p;}' >"$1/$tool.$table" || return
		done
	done
	nft list tables 2>/dev/null | while read -r word family table; do
		rules=$(nft -s list table "$family" "$table" 2>/dev/null) || continue
		printf '%s\n' "$rules" >"$1/nft.$family.$(printf %s "$table" | tr / :)" || exit
	done
}

# differing prints the names of the tables that differ between the directories $was and $is.
differing() {
	for file in "$was"/* "$is"/*; do
		name=${file##*/}
		[ ! -e "$file" ] || same "$was/$name" "$is/$name" || printf '%s\n' "$name"
	done | sort -u
}

# twin_of sets $twin to the name that iptables has for a table of nft, and fails unless that was saved.
twin_of() {
	case $1 in nft.ip.*) twin=iptables-nft.${1#nft.ip.} ;; nft.ip6.*) twin=ip6tables-nft.${1#nft.ip6.} ;; *) return 1 ;; esac
	[ -e "$was/$twin" ]
}
bare_rules() { grep -sv -e '^table ' -e '^.chain ' -e 'policy accept;$' -e '^[	}]*$' "$1" | sort; }
same_rules() { [ "$(bare_rules "$was/$1")" = "$(bare_rules "$is/$1")" ]; }
differing_xtables() {
	for name in $(differing); do
		case $name in
		nft.*) ! twin_of "$name" || same_rules "$name" || echo "$twin" ;;
		*) echo "$name" ;;
		esac
	done | sort -u
}

restore_xtable() {
	if [ -e "$was/$1" ]; then
		rules=$(cat "$was/$1")
	else
		rules=$(sed -n -e '/^\*/p' -e 's/^\(:[A-Z]*\) [A-Z][A-Z]* /\1 ACCEPT /p' -e '/^COMMIT/p' "$is/$1")
		[ "$rules" != "$(cat "$is/$1")" ] || return 0
	fi
	printf '%s\n' "$rules" | ${1%%.*}-restore && echo "restored the live rules of ${1%%[-.]*}: table ${1#*.}"
}
restore_nftable() {
	if twin_of "$1"; then
		[ -e "$was/$1" ] && ! same_rules "$1" || return 0
	fi
	file=$was/$1
	[ -e "$file" ] || file=$is/$1
	table=$(sed -n 's/^table \([^ ]* [^ ]*\) {.*/\1/p' "$file")
	{
		printf '%s table %s\n' add "$table" delete "$table"
		[ ! -e "$was/$1" ] || cat "$was/$1"
	} | nft -f /dev/stdin && echo "restored the live rules of nftables: table $table"
}

# restore_rules leaves alone the tables whose names match a pattern.
restore_rules() {
	failed=0
	save_rules "$is" || return
	for name in $(differing_xtables); do
		restore_xtable "$name" || failed=1
	done
	save_rules "$is" || return
	for name in $(differing); do
		case $name in $1) ;; nft.*) restore_nftable "$name" || failed=1 ;; esac
	done
	return $failed
}
`
