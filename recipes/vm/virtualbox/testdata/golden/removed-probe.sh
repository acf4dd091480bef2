(
dir=/labs/demo
lab=4b562641-cea9-8549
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
for machine in "$dir"/machines/*; do
	[ ! -d "$machine" ] || echo "files ${machine##*/}"
done
[ -e "$dir" ] || command -v VBoxManage >/dev/null || exit 0
look list vms || exit
printf '%s\n' "$said" | sed -n "s/^\"\(.*\)\" {\($lab-.*\)}$/machine \2 \1/p" | sort
)
