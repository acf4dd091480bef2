if [ -f /etc/nftables-hrun-inet-filter.nft ] && [ "$(sha256sum </etc/nftables-hrun-inet-filter.nft)" != '5ff522f63fe3be501a4b419178f8a027e8d317f55d06b7640079356ed54f2041  -' ]; then echo '!other at boot'; fi
command -v nft >/dev/null || { echo none; exit 0; }
nl='
'
t=$(nft list tables) || exit
case $nl$t$nl in *"$nl"'table inet firewalld'"$nl"*) b='!firewalld' ;; *) b= ;; esac
f="$hrun_state"/nftables/inet-filter
if [ -f "$f" ]; then
	w=$(cat "$f") || exit
	if l=$(nft -s list table inet filter 2>&1) && [ "$w" = 92b7da0478679ea53a99a7fdab973bd7277cb823a559a58beb6fad88ae2fc990"$nl$l" ]; then echo "same${b:+$nl$b}"; exit; fi
fi
case $nl$t$nl in
*"$nl"'table inet filter'"$nl"*) l=$(nft -s list table inet filter) || exit ;;
*) l= ;;
esac
if w=$(printf %s 'table inet filter {
chain input {
	accept
}
}
' | { unshare -n sh -c 'nft -f - && nft -s list table inet filter'
} 2>&1); then
	echo normal
elif case $w in *'process rule: Operation not supported'*) false ;; esac && w=$(printf %s 'table inet filter
delete table inet filter
table inet filter {
chain input {
	accept
}
}
' | { nft -c -f -
} 2>&1); then
	echo noted
	w=
	if [ -f "$f" ]; then w=$(cat "$f") || exit; fi
else
	echo refused
fi
if [ -n "$w" ]; then printf '%s\n' "$w" | sed 's/^/+/'; fi
if [ -n "$l" ]; then printf '%s\n' "$l" | sed 's/^/=/'; fi
[ -z "$b" ] || echo "$b"
