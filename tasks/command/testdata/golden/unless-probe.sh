(
joinctl status | grep -q joined
) >&2
rc=$?
case $rc in 0) echo done ;; 1) echo due ;; 3) echo 'Unless exited with 3, but must exit with 1 when the script needs to run: add || exit 1' >&2; exit 3 ;; *) exit $rc ;; esac
