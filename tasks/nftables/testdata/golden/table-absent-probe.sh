if [ -f /etc/nftables-hrun-inet-filter.nft ] && [ "$(sha256sum </etc/nftables-hrun-inet-filter.nft)" != 'e34c853ca54a670ec24e3f7e867e2e8aa2c043fc57a539058ae6c155180c6151  -' ]; then echo '!other at boot'; fi
command -v nft >/dev/null || { echo none; exit 0; }
nl='
'
t=$(nft list tables) || exit
case $nl$t$nl in *"$nl"'table inet firewalld'"$nl"*) b='!firewalld' ;; *) b= ;; esac
case $nl$t$nl in
*"$nl"'table inet filter'"$nl"*) l=$(nft -s list table inet filter) || exit ;;
*) l= ;;
esac
echo ready
if [ -n "$l" ]; then printf '%s\n' "$l" | sed 's/^/=/'; fi
[ -z "$b" ] || echo "$b"
