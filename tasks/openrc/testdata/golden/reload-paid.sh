rc-service --exists nginx || exit 1
read -r boot </proc/sys/kernel/random/boot_id || exit 2
rc-service nginx status >/dev/null 2>&1
case $? in
0) state=started ;; 3) state=stopped ;; 4) state=stopping ;; 8) state=starting ;; 16) state=inactive ;; 32) state=crashed ;;
1|2) state=stopped
	if [ -e /run/openrc/started/nginx ]; then echo 'the init script reports the service as dead, but OpenRC reports it as started' >&2; exit 2; fi ;;
*) echo 'rc-service returned an unknown status' >&2; exit 2 ;;
esac
case $state in stopped|crashed) exit 0 ;; started|inactive) ;; *) exit 1 ;; esac
[ "$boot" != "$owed_boot" ]
