command -v cibadmin >/dev/null || { echo 'pacemaker is not installed'; exit 0; }
live=$(timeout 30 cibadmin --query --scope configuration)
case $? in
0) printf '%s\n' "$live" ;;
102) echo 'no cluster' ;;
124) echo 'pacemaker has not answered cibadmin within 30 seconds' >&2; exit 1 ;;
*) exit 1 ;;
esac
