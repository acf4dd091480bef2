#!/bin/sh
# Runs a program in a mount namespace that has no /proc, bash as sh, and only commands that
# macOS 13 has. They refuse the options that the BSD versions lack.
set -e
exec unshare --mount sh -ec "$(cat <<'SETUP'
program=$(readlink -f "$(command -v "$1")")
shift
mount -t tmpfs tmpfs /mnt
mkdir /mnt/linux /mnt/bin /mnt/none /mnt/proc
mount --bind /usr/bin /mnt/linux
cd /mnt/bin

set -- "$program" "$@"
ln -s $(printf '/mnt/linux/%s ' '[' basename bash cat cmp comm curl cut dash dd df diff dirname echo env expr false file \
	getconf git grep gzip hostname id kill ls mkfifo od openssl printf pwd sleep sort ssh ssh-keygen tail tar tee test tr true uname uniq) .
ln -s /mnt/linux/bash sh
ln -s "/mnt/linux/$(basename "$(readlink -f /usr/bin/awk)")" awk
for name in /mnt/linux/python3* /mnt/linux/ansible*; do [ ! -e "$name" ] || ln -s "$name" .; done # as from Homebrew

cat >.bsd <<'BSD'
#!/mnt/linux/dash
name=${0##*/}
refuse() { echo "$name: illegal option -- $1" >&2; exit 64; }
case $name in
base64) options=dDb: ;; chmod) options=fhvRHLP ;; chown) options=fhnvxRHLP ;; cp) options=aRHLPfinpv ;;
date) options=ujnRr:v:f: ;; head) options=n:c: ;; ln) options=fhinsv ;; mkdir) options=pvm: ;; mktemp) options=dqut: ;;
mv) options=fhinv ;; readlink) options=fn ;; realpath) options=q ;; rm) options=dfiIRrvx ;; rmdir) options=pv ;;
sed) options=Eanre:f: ;; stat) options=LF ;; touch) options=achmr:t:d: ;; wc) options=clmw ;; xargs) options=0rtxn:I:L:P: ;;
sync) exit 0 ;;
find) for word; do case $word in -printf | -readable | -writable | -executable | -xtype | -newermt) refuse "$word" ;; esac; done
	exec /mnt/linux/find "$@" ;;
esac
while getopts ":$options" option; do
	case $name$option$OPTARG in *"$name?"* | headc0) refuse "$OPTARG" ;; esac
done
export POSIXLY_CORRECT=1 # options end at the first operand
case $name$* in
date*%N) exec /mnt/linux/date "${1%\%N}N" ;;
wc*) count=$(/mnt/linux/wc "$@") && printf '%8s\n' "$count" ;;
*) exec "/mnt/linux/$name" "$@" ;;
esac
BSD
chmod +x .bsd
for name in base64 chmod chown cp date find head ln mkdir mktemp mv readlink realpath rm rmdir sed stat sync touch wc xargs; do
	ln .bsd $name
done

cat >ps <<'PS'
#!/mnt/linux/dash
[ "$*" = '-A -o pid= -o ppid= -o pgid= -o stat=' ] || { echo "ps: illegal option -- $*" >&2; exit 64; }
cat /mnt/proc/[0-9]*/stat 2>/dev/null | sed -En 's/^([0-9]+) .*\) (.) ([0-9]+) ([0-9]+) .*/  \1  \3  \4 \2s/p'
PS
chmod +x ps

cd "$OLDPWD"
mount --rbind /proc /mnt/proc
mount -t tmpfs tmpfs /proc
mkdir -p /proc/self/fd
ln -s /mnt/proc/self/fd/0 /mnt/proc/self/fd/1 /mnt/proc/self/fd/2 /proc/self/fd # for /dev/stdin and so on
ln -s "$program" /proc/self/exe # for os.Executable, which needs no /proc on macOS
for dir in /usr/sbin /usr/local/bin /usr/local/sbin; do mount --bind /mnt/none $dir; done
mount --bind /mnt/bin /usr/bin
export PATH=/usr/bin
exec "$@"
SETUP
)" mac "$@"
