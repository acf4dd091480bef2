(
uuid=4b562641-cea9-8549-98d8-46837fe354d7
port=22022
patiently() {
	refusals=0
	until said=$(VBoxManage "$@" 2>&1); do
		case $said in
		*'functionality is limited'*) return 1 ;;
		*VBOX_E_INVALID_OBJECT_STATE* | *E_ACCESSDENIED*) [ "$refusals" -lt 50 ] || return 1 ;;
		*) return 1 ;;
		esac
		refusals=$((refusals + 1))
		sleep 0.2
	done
}
again() { patiently "$@" || { printf '%s\n' "$said" >&2; return 1; }; }
look() {
	patiently "$@" && return
	case $said in *VBOX_E_OBJECT_NOT_FOUND*) return 1 ;; esac
	printf '%s\n' "$said" >&2
	exit 1
}
state() {
	if patiently showvminfo "$1" --machinereadable; then
		printf '%s\n' "$said" | sed -n 's/^VMState="\(.*\)"$/\1/p; s/^name="<inaccessible>"$/inaccessible/p'
		return
	fi
	case $said in
	*VBOX_E_OBJECT_NOT_FOUND*) echo absent ;;
	*'functionality is limited'*) echo inaccessible ;;
	*) printf '%s\n' "$said" >&2; exit 1 ;;
	esac
}
properties() {
	look guestproperty enumerate "$uuid" --patterns '/VirtualBox/GuestInfo/Net/*' || return
	found=$(printf '%s\n' "$said" | sed -nE -e 's#^Name: (/VirtualBox/GuestInfo/Net/(Count|[0-9]+/V4/IP)), value: ([0-9.]+),.*#\1 \3#p' \
		-e "s#^(/VirtualBox/GuestInfo/Net/(Count|[0-9]+/V4/IP)) += '([0-9.]+)'.*#\1 \3#p")
}
told() {
	now=$(state "$uuid") || exit
	case $now in running) ;; absent) echo absent; return ;; *) return 0 ;; esac
	properties || { echo absent; return; }
	addresses=
	case $found in */Count\ *) addresses=$(printf '%s\n' "$found" | sed -n 's|.*/IP ||p' | sort -u) ;; esac
	if [ -n "$addresses" ]; then
		printf '%s\n' "$addresses"
	elif [ "$port" != 0 ] && command -v ssh-keyscan >/dev/null; then
		case $(ssh-keyscan -T 2 -t ed25519 -p "$port" 127.0.0.1 2>&1) in *SSH-2.0-*) echo ssh ;; esac
	fi
}
told
)
