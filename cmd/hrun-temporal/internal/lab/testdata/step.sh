# Usage: step NAME. It is every change that the tests' recipes make with a script.
# It notes if another step is running on this host, and waits while /tmp/NAME.hold exists.
exec 8>>/tmp/witness
flock -n 8 || echo "$1" >>/tmp/overlaps
echo $$ >>"/tmp/$1.started"
while [ -e "/tmp/$1.hold" ]; do sleep 0.05; done
echo "$(date +%s%N):$1" >>/tmp/times
echo "$1" >>/srv/log
: >"/tmp/$1.done"
