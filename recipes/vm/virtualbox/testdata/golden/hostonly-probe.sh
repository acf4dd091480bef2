(
made=/labs/.made-vboxnet0
used=/labs/demo/interfaces/vboxnet0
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
look list hostonlyifs || exit
printf '%s\n' "$said" | awk '$1 == "Name:" { name = $2 } $1 == "IPAddress:" { address = $2 } $1 == "NetworkMask:" { print "interface", name, (address == "" ? "-" : address), ($2 == "" ? "-" : $2) }'
[ ! -e "$made" ] || echo made
[ ! -e "$used" ] || echo used
)
