if [ -d /run/systemd/system ]; then echo systemd; exit; fi
command -v rc-service >/dev/null || { echo none; exit 0; }
rc-service --exists nginx || { echo unknown; exit 0; }
rc-service nginx status >/dev/null 2>&1
case $? in
0) state=started ;; 3) state=stopped ;; 4) state=stopping ;; 8) state=starting ;; 16) state=inactive ;; 32) state=crashed ;;
1|2) state=stopped
	if [ -e /run/openrc/started/nginx ]; then echo 'the init script reports the service as dead, but OpenRC reports it as started' >&2; exit 2; fi ;;
*) echo 'rc-service returned an unknown status' >&2; exit 2 ;;
esac
echo "$state"
for level in /etc/runlevels/*/nginx; do
	[ ! -L "$level" ] || { level=${level%/*}; echo "${level##*/}"; }
done
