rc-service --exists nginx || { echo 'there is no service nginx: install it, or correct the handler' >&2; exit 1; }
rc-service nginx status >/dev/null 2>&1
case $? in
0) state=started ;; 3) state=stopped ;; 4) state=stopping ;; 8) state=starting ;; 16) state=inactive ;; 32) state=crashed ;;
1|2) state=stopped
	if [ -e /run/openrc/started/nginx ]; then echo 'the init script reports the service as dead, but OpenRC reports it as started' >&2; exit 2; fi ;;
*) echo 'rc-service returned an unknown status' >&2; exit 2 ;;
esac
case $state in stopped|crashed) exit 0 ;; esac
case $(rc-service nginx describe 2>&1) in
*' reload: '*) rc-service nginx reload ;;
*) rc-service nginx restart ;;
esac
